// @moved
export * from './failure.ts';
