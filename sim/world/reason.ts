// @moved
export * from './scheduler.ts';
