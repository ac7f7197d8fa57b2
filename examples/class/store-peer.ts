/** The store as a peer, for `raft-sim fuzz --peer` and for tests. */
import { hostRaft } from 'raft-sim/host';

export const store = await hostRaft({
  name: 'my-store',
  entry: new URL('./store-adapter.ts', import.meta.url),
  acknowledges: 'committed',
});

export default store;
