// @moved
export * from './adapt-to-peer.ts';
