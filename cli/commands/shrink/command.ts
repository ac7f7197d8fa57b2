// @moved
export * from './shrink.ts';
