// @moved
export * from '../progress.ts';
