// @moved
export * from './fault-intervals.ts';
