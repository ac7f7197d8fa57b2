// @moved
export * from '../output/signals.ts';
