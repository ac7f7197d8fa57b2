/** Gaggle as a peer: `raft-sim fuzz --peer examples/rafts/gaggle/peer.ts`. */
import { hostRaft } from 'raft-sim/host';

export default await hostRaft({
  entry: new URL('./glue.js', import.meta.url),
  name: 'gaggle',
  // Its option validator works without these modules.
  stubs: { crypto: false, isemail: false, moment: false, net: false, path: false },
});
