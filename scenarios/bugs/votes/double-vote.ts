// @moved
export * from '../votes.ts';
