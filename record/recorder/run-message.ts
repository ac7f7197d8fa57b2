// @moved
export * from './run-event.ts';
