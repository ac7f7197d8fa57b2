import { defineConfig } from 'raft-sim';
import { raft } from './raft.ts';

export default defineConfig({ peer: raft });
