import { defineConfig } from 'raft-sim';
import { make } from './raft.ts';

// Servers in the style of the lab run in `lab`. All other commands want a pure peer.
export default defineConfig({ peer: make });
