// @moved
export * from './complete-peer.ts';
