// @moved
export * from './situations.ts';
