// @moved
export * from './fuzz.ts';
