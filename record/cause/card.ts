// @moved
export * from './conflict.ts';
