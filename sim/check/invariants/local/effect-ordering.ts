// @moved
export * from '../durability.ts';
