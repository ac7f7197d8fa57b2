// @moved
export * from '../output/help.ts';
