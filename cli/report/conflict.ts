// @moved
export * from '../output/violation.ts';
