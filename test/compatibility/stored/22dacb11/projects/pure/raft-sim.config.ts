import { defineConfig } from 'raft-sim';
import { raft } from './raft.ts';

export default defineConfig({
  peer: raft,
  scenario: 'adaptive-2',
  // This check requires the cluster to commit new commands after the faults end. Remove the line
  // once you have written replication.
  without: ['Liveness After Heal'],
});
