import { defineConfig } from 'raft-sim';
import { raft } from './raft.ts';

export default defineConfig({
  peer: raft,
  scenario: 'adaptive-3',
  // This check requires the cluster to commit new commands after the faults end. Remove the line
  // once you have written replication. The property test reads it too.
  without: ['Liveness After Heal'],
});
