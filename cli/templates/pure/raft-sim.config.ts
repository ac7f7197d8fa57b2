import { defineConfig } from 'raft-sim';
import { raft } from './raft.ts';

export default defineConfig({
  peer: raft,
  // A cluster recovers once it commits new commands. Take this line out when you write replication: `fuzz` then asks for it.
  without: ['Liveness After Heal'],
});
