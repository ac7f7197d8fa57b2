// @moved
export * from '../key-value.ts';
