// @moved
export * from '../output/protocol.ts';
