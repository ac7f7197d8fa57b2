// @moved
export * from './checks.ts';
