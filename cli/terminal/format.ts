// @moved
export * from '../output/format.ts';
