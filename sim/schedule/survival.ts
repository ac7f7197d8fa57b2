// @moved
export * from './decision.ts';
