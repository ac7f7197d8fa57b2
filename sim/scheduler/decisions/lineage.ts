// @moved
export * from './message-pool.ts';
