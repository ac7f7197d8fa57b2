// @moved
export * from './disabled.ts';
