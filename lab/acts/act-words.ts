// @moved
export * from './act-trace.ts';
