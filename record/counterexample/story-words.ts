// @moved
export * from './summary.ts';
