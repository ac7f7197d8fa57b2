// @moved
export * from './schedule.ts';
