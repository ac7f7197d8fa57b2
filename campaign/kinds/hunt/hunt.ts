// @moved
export * from '../bugs/trial.ts';
