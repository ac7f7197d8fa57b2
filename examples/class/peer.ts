/** The class as a peer: `raft-sim fuzz --peer examples/class/peer.ts`. */
import { hostRaft } from 'raft-sim/host';

export default await hostRaft({
  name: 'class',
  entry: new URL('./adapter.ts', import.meta.url),
  acknowledges: 'committed',
  showsLog: true,
});
