// @moved
export * from './counterexample.ts';
