// @moved
export * from '../output/page-code.ts';
