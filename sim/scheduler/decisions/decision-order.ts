// @moved
export * from './decision-scheduler.ts';
