/** The built-in Raft with a leader that answers a repeated request with its original index. */
import type { Effect, Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

type Accepted = Extract<Effect<RaftMessage>, { readonly type: 'proposalAccepted' }>;

interface State {
  readonly raft: RaftState;
  readonly taken: Readonly<Record<string, Accepted>>;
}

export const recognising: Peer<State, RaftMessage> = {
  name: 'recognising',
  init(config, durable) {
    const { state, effects } = raft.init(config, durable);
    return { state: { raft: state, taken: {} }, effects };
  },
  step(config, before, input) {
    const { role, term } = raft.view(before.raft);
    const known = input.type === 'propose' ? before.taken[input.id] : undefined;
    if (role === 'leader' && known?.term === term) return { state: before, effects: [known] };
    const { state, effects } = raft.step(config, before.raft, input);
    const accepted = effects.find((effect) => effect.type === 'proposalAccepted');
    const taken =
      accepted === undefined ? before.taken : { ...before.taken, [accepted.id]: accepted };
    return { state: { raft: state, taken }, effects };
  },
  view: (state) => raft.view(state.raft),
  kinds: raft.kinds,
  kind: (message) => raft.kind(message),
  claims: (message, from, to) => raft.claims(message, from, to),
};
