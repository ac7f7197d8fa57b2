// @moved
export * from '../output/exit-codes.ts';
