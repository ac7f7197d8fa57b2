// @moved
export * from './arrays.ts';
