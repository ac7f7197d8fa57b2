/** The built-in Raft with a bug: a server votes for every candidate that asks. */
import { createRaftPeer } from 'raft-sim/raft';

export default createRaftPeer({ mayVoteFor: () => true });
