/** The built-in Raft, extended to accept `sendFailed` and ignore it. */
import type { Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

export const told: Peer<RaftState, RaftMessage, 'sendFailed'> = {
  ...raft,
  name: 'told',
  inputs: ['sendFailed'],
  step: (config, state, input) =>
    input.type === 'sendFailed' ? { state, effects: [] } : raft.step(config, state, input),
};
