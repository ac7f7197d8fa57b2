// @moved
export * from './choice.ts';
