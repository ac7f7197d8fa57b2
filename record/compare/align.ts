// @moved
export * from '../align.ts';
