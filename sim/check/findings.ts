// @moved
export * from './checker.ts';
