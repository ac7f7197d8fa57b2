import { hostRaft } from 'raft-sim/host';

const entry = new URL('./refusing-adapter.ts', import.meta.url);
export default await hostRaft({ name: 'refusing', entry, acknowledges: 'committed' });
