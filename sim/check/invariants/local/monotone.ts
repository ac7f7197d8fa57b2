// @moved
export * from '../monotone.ts';
