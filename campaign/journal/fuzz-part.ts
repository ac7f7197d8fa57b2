// @moved
export * from '../kinds/fuzz/definition.ts';
