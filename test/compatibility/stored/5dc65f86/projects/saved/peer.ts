import { createRaftPeer } from 'raft-sim/raft';

export default createRaftPeer({});
export const votesTwice = createRaftPeer({ mayVoteFor: () => true });
