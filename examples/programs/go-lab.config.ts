/**
 * A configuration for a solution of the lab in Go, which names the fields that hold its vote and its log.
 * A field that is `false` is not read.
 */
import { defineConfig } from 'raft-sim';
import { goLab } from 'raft-sim/lab';

const fields = { votedFor: 'hard.choice', log: 'store.entries' };
export default defineConfig({
  peer: await goLab(new URL('src/raft', import.meta.url), { fields }),
});
