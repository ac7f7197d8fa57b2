/**
 * The built-in Raft with reads and leadership transfer (Ongaro's dissertation, §6.4 and §3.10).
 *
 * A read goes through the log as a no-op entry, which is the simplest correct method. To transfer
 * leadership, the leader asks its successor to start an election immediately. It does not bring the
 * successor up to date first, so the successor may lose, which only costs time.
 */
import type {
  Effect,
  Input,
  Peer,
  PeerConfig,
  RequestId,
  StepResult,
} from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

interface TimeoutNow {
  readonly type: 'TimeoutNow';
}

type Message = RaftMessage | TimeoutNow;

interface State {
  readonly raft: RaftState;
  /** Pending reads, with the positions of their log entries. */
  readonly reads: readonly {
    readonly id: RequestId;
    readonly index: number;
    readonly term: number;
  }[];
}

type Result = StepResult<State, Message>;

/** Passes an input to Raft, and answers the reads whose entries are now committed or lost. */
function inRaft(config: PeerConfig, state: State, input: Input<RaftMessage>): Result {
  const { state: next, effects } = raft.step(config, state.raft, input);
  const isLost = ({ index, term }: State['reads'][number]): boolean =>
    next.log.termAt(index) !== term;
  const all: Effect<Message>[] = [...effects];
  const open = state.reads.filter((waiting) => {
    const { id, index } = waiting;
    if (isLost(waiting)) all.push({ type: 'requestDropped', id, leader: next.leader });
    else if (index > next.commitIndex) return true;
    else all.push({ type: 'readReady', id, index });
    return false;
  });
  return { state: { raft: next, reads: open }, effects: all };
}

/** Appends an entry for the read. */
function read(config: PeerConfig, state: State, id: RequestId): Result {
  const { state: next, effects } = raft.step(config, state.raft, {
    type: 'propose',
    id,
    command: { read: id },
  });
  const reads = effects.flatMap((effect) => (effect.type === 'proposalAccepted' ? [effect] : []));
  return {
    state: { raft: next, reads: [...state.reads, ...reads] },
    effects: effects.filter(({ type }) => type !== 'proposalAccepted'),
  };
}

export const operated: Peer<State, Message, 'read' | 'transfer'> = {
  name: 'operated',
  inputs: ['read', 'transfer'],
  init(config, durable) {
    const { state, effects } = raft.init(config, durable);
    return { state: { raft: state, reads: [] }, effects };
  },
  step(config, state, input) {
    if (input.type === 'read') return read(config, state, input.id);
    if (input.type === 'transfer') {
      const mayLeave = state.raft.role === 'leader' && input.to !== config.id;
      const message = { type: 'TimeoutNow' } as const;
      return {
        state,
        effects: mayLeave ? [{ type: 'send', to: input.to, message, requires: 0 }] : [],
      };
    }
    if (input.type !== 'message') return inRaft(config, state, input);
    const { from, message } = input;
    return message.type === 'TimeoutNow'
      ? inRaft(config, state, { type: 'timer', timer: 'election' })
      : inRaft(config, state, { type: 'message', from, message });
  },
  view: (state) => state.raft,
  kinds: { ...raft.kinds, TimeoutNow: null },
  kind: (message) => (message.type === 'TimeoutNow' ? message.type : raft.kind(message)),
  claims: (message, from, to) =>
    message.type === 'TimeoutNow' ? null : raft.claims(message, from, to),
};

/** A buggy variant: a leader answers reads at its commit index without confirming that it leads. */
export const hasty: typeof operated = {
  ...operated,
  name: 'hasty',
  step(config, state, input) {
    if (input.type !== 'read') return operated.step(config, state, input);
    const { id } = input;
    const { role, leader, commitIndex } = state.raft;
    return {
      state,
      effects: [
        role === 'leader'
          ? { type: 'readReady', id, index: commitIndex }
          : { type: 'requestDropped', id, leader },
      ],
    };
  },
};
