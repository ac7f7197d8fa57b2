// @moved
export * from './divergence.ts';
