// @moved
export * from './watchdog.ts';
