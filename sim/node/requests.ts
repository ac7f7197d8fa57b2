// @moved
export * from './node.ts';
