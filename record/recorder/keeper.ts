// @moved
export * from './run-recorder.ts';
