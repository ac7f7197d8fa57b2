// @moved
export * from '../planting.ts';
