// @moved
export * from '../suite/lab-test.ts';
