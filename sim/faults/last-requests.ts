// @moved
export * from './recovery.ts';
