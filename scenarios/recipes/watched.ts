// @moved
export * from './scenario.ts';
