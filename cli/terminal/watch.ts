// @moved
export * from '../output/watch.ts';
