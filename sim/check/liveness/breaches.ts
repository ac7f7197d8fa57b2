// @moved
export * from './liveness.ts';
