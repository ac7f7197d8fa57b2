// @moved
export * from '../options/reporters.ts';
