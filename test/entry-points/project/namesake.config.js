/** A correct peer that has the name of most bad ones. */
import { raft } from 'raft-sim';

export default { peer: raft };
