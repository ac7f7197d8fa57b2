import { hostRaft } from 'raft-sim/host';

const entry = new URL('./forgetful-adapter.ts', import.meta.url);
export default await hostRaft({ name: 'forgetful', entry, acknowledges: 'committed', showsLog: true });
