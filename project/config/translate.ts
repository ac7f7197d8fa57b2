// @moved
export * from './transpile.ts';
