import { createRaftPeer, type RaftPeer } from 'raft-sim';

export default { ...createRaftPeer(), name: 'mine' } satisfies RaftPeer;
