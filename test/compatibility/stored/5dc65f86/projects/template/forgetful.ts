import { hostRaft } from 'raft-sim/host';

export default await hostRaft({
  name: 'forgetful',
  entry: new URL('./forgetful-adapter.ts', import.meta.url),
});
