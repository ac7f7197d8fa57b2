// @moved
export * from './recorded-run.ts';
