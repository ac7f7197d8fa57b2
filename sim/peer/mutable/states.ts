// @moved
export * from './replaying-peer.ts';
