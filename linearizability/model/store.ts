// @moved
export * from './register.ts';
