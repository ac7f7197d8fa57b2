// @moved
export * from './moves.ts';
