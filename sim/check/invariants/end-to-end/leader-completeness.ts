// @moved
export * from '../commit.ts';
