// @moved
export * from './hooks.ts';
