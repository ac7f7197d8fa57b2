// @moved
export * from './read-schedule.ts';
