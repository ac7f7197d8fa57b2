import { defineConfig } from 'raft-sim';
import { make } from './raft.ts';

// Lab-style servers run only in `raft-sim lab`. The other commands need a pure peer.
export default defineConfig({ peer: make });
