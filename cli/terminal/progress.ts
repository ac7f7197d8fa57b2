// @moved
export * from '../output/progress.ts';
