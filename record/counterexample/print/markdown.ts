// @moved
export * from '../print.ts';
