// @moved
export * from './walker.ts';
