/**
 * Our Raft on a disk that may refuse writes: one that keeps what was refused in mind and writes it later, and one that takes it
 * for written. Our Raft itself does not know the input.
 */
import type { Effect, PeerConfig, Peer, StepResult, WriteToken } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

/** Writes on their way: what Raft calls the last of them, and what the disk does. */
interface Batch {
  readonly raft: WriteToken;
  readonly disk: WriteToken;
  /** The snapshot that they hold, by its index; 0: none. */
  readonly snapshot: number;
}

interface State {
  readonly raft: RaftState;
  readonly lastToken: WriteToken;
  readonly underWay: readonly Batch[];
  /** The snapshot that the disk holds for sure. */
  readonly storedSnapshot: number;
  /** Whether it waits before it writes again. */
  readonly waits: boolean;
}

type Result = StepResult<State, RaftMessage>;

const RETRY = 'retry';

/** Passes on what Raft asks for. While it waits, nothing is written, and what rests on a write is not said. */
function pass(before: State, { state, effects }: StepResult<RaftState, RaftMessage>): Result {
  let { lastToken } = before;
  let snapshot = 0;
  const passed: Effect<RaftMessage>[] = [];
  const underWay = before.underWay.slice();
  for (const effect of effects) {
    if (effect.type === 'send' && effect.requires > 0) {
      const covers = underWay.find((batch) => batch.raft >= effect.requires);
      if (!before.waits) passed.push({ ...effect, requires: covers?.disk ?? lastToken });
    } else if (!('token' in effect)) passed.push(effect);
    else if (!before.waits) {
      if (effect.type === 'saveSnapshot') snapshot = effect.snapshot.index;
      passed.push({ ...effect, token: ++lastToken });
      underWay.push({ raft: effect.token, disk: lastToken, snapshot });
    }
  }
  return { state: { ...before, raft: state, lastToken, underWay }, effects: passed };
}

/** Writes all that the disk lacks, as it is now. */
function writeAgain(state: State): Result {
  const { term, votedFor, snapshot, log, stableIndex } = state.raft;
  const effects: Effect<RaftMessage>[] = [];
  let token = state.lastToken;
  effects.push({ type: 'saveHardState', token: ++token, term, votedFor });
  const lacks = snapshot !== null && snapshot.index > state.storedSnapshot;
  if (lacks) effects.push({ type: 'saveSnapshot', token: ++token, snapshot });
  const after = Math.max(stableIndex, log.snapshotIndex);
  const entries = Array.from({ length: log.lastIndex - after }, (_, i) =>
    log.entryAt(after + 1 + i)!,
  );
  effects.push({ type: 'appendEntries', token: ++token, after, entries });
  const batch = { raft: state.raft.lastToken, disk: token, snapshot: lacks ? snapshot.index : 0 };
  return {
    state: { ...state, lastToken: token, underWay: [batch], waits: false },
    effects,
  };
}

function written(config: PeerConfig, state: State, token: WriteToken): Result {
  const done = state.underWay.filter(({ disk }) => disk <= token);
  const newest = done.at(-1);
  if (newest === undefined) return { state, effects: [] };
  const storedSnapshot = Math.max(state.storedSnapshot, ...done.map(({ snapshot }) => snapshot));
  const underWay = state.underWay.slice(done.length);
  const input = { type: 'persisted', token: newest.raft } as const;
  return pass({ ...state, underWay, storedSnapshot }, raft.step(config, state.raft, input));
}

const described = {
  view: (state: State) => state.raft,
  kinds: raft.kinds,
  kind: (message: RaftMessage) => raft.kind(message),
  claims: (message: RaftMessage, from: number, to: number) => raft.claims(message, from, to),
  describe: (message: RaftMessage) => raft.describe(message),
};

/** Waits a little, and writes again what the disk refused. */
export const retrying: Peer<State, RaftMessage, 'writeFailed'> = {
  name: 'retrying',
  inputs: ['writeFailed'],
  init(config, durable) {
    const storedSnapshot = durable.snapshot?.index ?? 0;
    const started = raft.init(config, durable);
    const empty = { lastToken: 0, underWay: [], storedSnapshot, waits: false };
    return pass({ raft: started.state, ...empty }, started);
  },
  step(config, state, input) {
    if (input.type === 'writeFailed') {
      const effect = { type: 'setTimer', timer: RETRY, minUs: 5_000, maxUs: 20_000 } as const;
      return { state: { ...state, underWay: [], waits: true }, effects: [effect] };
    }
    if (input.type === 'persisted') return written(config, state, input.token);
    if (input.type === 'timer' && input.timer === RETRY) return writeAgain(state);
    return pass(state, raft.step(config, state.raft, input));
  },
  ...described,
};

/** Carries on as if everything that it has written were durable. */
export const ignoring: Peer<RaftState, RaftMessage, 'writeFailed'> = {
  name: 'ignoring',
  inputs: ['writeFailed'],
  init: (config, durable) => raft.init(config, durable),
  step: (config, state, input) =>
    raft.step(
      config,
      state,
      input.type === 'writeFailed' ? { type: 'persisted', token: state.lastToken } : input,
    ),
  ...described,
  view: (state) => state,
};
