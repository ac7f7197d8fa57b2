// @moved
export * from '../log.ts';
