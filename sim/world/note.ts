// @moved
export * from './observer.ts';
