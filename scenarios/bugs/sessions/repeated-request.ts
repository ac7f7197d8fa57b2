// @moved
export * from '../sessions.ts';
