/** The class as a peer, which commands and tests take. */
import { hostRaft } from 'raft-sim/host';

export const raft = await hostRaft({
  name: 'clock',
  entry: new URL('./adapter.ts', import.meta.url),
});
