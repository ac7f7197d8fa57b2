/** A class that speaks HTTP, as a peer: `raft-sim fuzz --peer examples/http/peer.ts`. */
import { hostRaft } from 'raft-sim/host';

export default await hostRaft({
  entry: new URL('./adapter.ts', import.meta.url),
  name: 'http',
  stubs: { http: './http.ts' },
});
