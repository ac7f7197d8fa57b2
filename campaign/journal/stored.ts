// @moved
export * from '../kinds/fuzz/legacy.ts';
