// @moved
export * from './preconditions.ts';
