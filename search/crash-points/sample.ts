// @moved
export * from './find.ts';
