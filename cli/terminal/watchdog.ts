// @moved
export * from '../output/watchdog.ts';
