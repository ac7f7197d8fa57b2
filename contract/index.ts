/** The peer interface: everything needed to write a consensus peer. Start with peer.ts. */
export * from './meanings.ts';
export type * from './model.ts';
export * from './peer.ts';
export * from './quorum.ts';
export type * from './service.ts';
