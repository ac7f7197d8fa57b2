import { raft } from '../pure/peer.ts';

export { default as correct } from '../rejoin/peer.js';

/** The leader of the template never goes below a match index, so it cannot refill a follower. */
export const stuck: typeof raft = { ...raft, name: 'stuck', rejoinsEmpty: true };
