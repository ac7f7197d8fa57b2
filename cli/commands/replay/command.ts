// @moved
export * from './replay.ts';
