// @moved
export * from '../kinds/lab/definition.ts';
