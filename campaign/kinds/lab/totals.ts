// @moved
export * from './lab.ts';
