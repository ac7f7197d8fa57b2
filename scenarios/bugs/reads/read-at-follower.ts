// @moved
export * from '../reads.ts';
