/** The built-in Raft with only the four required members. */
import type { Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

export const terse: Peer<RaftState, RaftMessage> = {
  name: 'terse',
  init: (config, durable) => raft.init(config, durable),
  step: (config, state, input) => raft.step(config, state, input),
  view: (state) => raft.view(state),
};
