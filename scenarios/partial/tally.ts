// @moved
export * from './trial.ts';
