/** The lock on the built-in Raft, for tests and for `raft-sim fuzz --peer peer.ts`. */
import { modernRaft, replicaOf } from 'raft-sim';
import { apply, capture, initial } from './lock.ts';
import { model } from './model.ts';

const replica = replicaOf({ initial, apply, capture });

export default { ...modernRaft, name: 'lock', service: { ...model, replica } };
