// @moved
export * from '../format/grouping.ts';
