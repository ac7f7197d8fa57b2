// @moved
export * from './notes.ts';
