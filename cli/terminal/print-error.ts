// @moved
export * from '../output/errors.ts';
