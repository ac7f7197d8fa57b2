/**
 * Two variants of the built-in Raft that accept `writeFailed`, which Raft itself does not. One
 * retries failed writes, and the other wrongly treats them as durable.
 */
import type { Effect, PeerConfig, Peer, StepResult, WriteToken } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

/** Writes in flight, with the last token in Raft's numbering and in the disk's. */
interface Batch {
  readonly raft: WriteToken;
  readonly disk: WriteToken;
  /** The index of the snapshot that they contain, or 0. */
  readonly snapshot: number;
}

interface State {
  readonly raft: RaftState;
  readonly lastToken: WriteToken;
  readonly inFlight: readonly Batch[];
  /** The index of the latest snapshot known to be durable. */
  readonly storedSnapshot: number;
  /** Whether it is waiting for the retry timer. */
  readonly waits: boolean;
}

type Result = StepResult<State, RaftMessage>;

const RETRY = 'retry';

/** Forwards Raft's effects. Until the retry, it drops writes and the messages that need them. */
function pass(before: State, { state, effects }: StepResult<RaftState, RaftMessage>): Result {
  let { lastToken } = before;
  let snapshot = 0;
  const passed: Effect<RaftMessage>[] = [];
  const inFlight = before.inFlight.slice();
  for (const effect of effects) {
    if (effect.type === 'send' && effect.requires > 0) {
      const covers = inFlight.find((batch) => batch.raft >= effect.requires);
      if (!before.waits) passed.push({ ...effect, requires: covers?.disk ?? lastToken });
    } else if (!('token' in effect)) passed.push(effect);
    else if (!before.waits) {
      if (effect.type === 'saveSnapshot') snapshot = effect.snapshot.index;
      passed.push({ ...effect, token: ++lastToken });
      inFlight.push({ raft: effect.token, disk: lastToken, snapshot });
    }
  }
  return { state: { ...before, raft: state, lastToken, inFlight }, effects: passed };
}

/** Writes the current version of everything that is not yet durable. */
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
    state: { ...state, lastToken: token, inFlight: [batch], waits: false },
    effects,
  };
}

function written(config: PeerConfig, state: State, token: WriteToken): Result {
  const done = state.inFlight.filter(({ disk }) => disk <= token);
  const newest = done.at(-1);
  if (newest === undefined) return { state, effects: [] };
  const storedSnapshot = Math.max(state.storedSnapshot, ...done.map(({ snapshot }) => snapshot));
  const inFlight = state.inFlight.slice(done.length);
  const input = { type: 'persisted', token: newest.raft } as const;
  return pass({ ...state, inFlight, storedSnapshot }, raft.step(config, state.raft, input));
}

const described = {
  view: (state: State) => state.raft,
  kinds: raft.kinds,
  kind: (message: RaftMessage) => raft.kind(message),
  claims: (message: RaftMessage, from: number, to: number) => raft.claims(message, from, to),
  describe: (message: RaftMessage) => raft.describe(message),
};

/** Retries failed writes after a short delay. */
export const retrying: Peer<State, RaftMessage, 'writeFailed'> = {
  name: 'retrying',
  inputs: ['writeFailed'],
  init(config, durable) {
    const storedSnapshot = durable.snapshot?.index ?? 0;
    const started = raft.init(config, durable);
    const empty = { lastToken: 0, inFlight: [], storedSnapshot, waits: false };
    return pass({ raft: started.state, ...empty }, started);
  },
  step(config, state, input) {
    if (input.type === 'writeFailed') {
      const effect = { type: 'setTimer', timer: RETRY, minUs: 5_000, maxUs: 20_000 } as const;
      return { state: { ...state, inFlight: [], waits: true }, effects: [effect] };
    }
    if (input.type === 'persisted') return written(config, state, input.token);
    if (input.type === 'timer' && input.timer === RETRY) return writeAgain(state);
    return pass(state, raft.step(config, state.raft, input));
  },
  ...described,
};

/** A buggy peer that treats failed writes as durable. */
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
