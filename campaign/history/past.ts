// @moved
export * from './history.ts';
