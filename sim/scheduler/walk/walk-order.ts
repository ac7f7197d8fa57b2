// @moved
export * from './walk-scheduler.ts';
