// @moved
export * from './trends.ts';
