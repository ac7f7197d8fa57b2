// @moved
export * from './source-locations.ts';
