// @moved
export * from './trace.ts';
