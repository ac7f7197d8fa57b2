// @moved
export * from './writer.ts';
