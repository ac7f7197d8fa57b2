// @moved
export * from './causality.ts';
