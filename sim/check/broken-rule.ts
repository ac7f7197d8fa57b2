// @moved
export * from './violation.ts';
