/** The class on its write-ahead log as a peer: `raft-sim fuzz --peer wal-peer.ts`. */
import { hostRaft } from 'raft-sim/host';

export const wal = await hostRaft({
  name: 'my-wal',
  entry: new URL('./wal-adapter.ts', import.meta.url),
  acknowledges: 'committed',
  files: 'power',
  diskErrors: true,
});
