/** libraft as a peer. README.md says how to build the adapter into the current directory. */
import { processPeer } from 'raft-sim/host';
import { declarations } from './declarations.ts';

export default processPeer({
  ...declarations,
  name: 'libraft',
  command: ['./libraft-adapter'],
  protocol: 2,
  startsOver: true,
});
