// @moved
export * from './session.ts';
