// @moved
export * from './to-decisions.ts';
