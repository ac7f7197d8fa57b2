/**
 * The modern Raft, reworked for each choice of `Peer.design`. Every variant is correct unless it is
 * given one of its mistakes.
 */
import {
  NONE,
  type AnyInput,
  type Configuration,
  type DesignChoice,
  type Durable,
  type Effect,
  type LogEntry,
  type PeerConfig,
  type PeerView,
} from '../../contract/index.ts';
import { becomeFollower } from '../../raft/core/follow.ts';
import { trackMembers } from '../../raft/core/membership.ts';
import { saveHardState } from '../../raft/core/persistence.ts';
import { replicating } from '../../raft/core/progress.ts';
import { standardRules } from '../../raft/core/rules.ts';
import { restartElectionTimer, startFlushTimer } from '../../raft/core/timers.ts';
import { beginTurn, setProgress, type Turn } from '../../raft/core/turn.ts';
import { createModernRaftPeer, modernRaft, type RaftState } from '../../raft/index.ts';
import { configurationAt, isMember } from '../../raft/log/configuration.ts';
import { afterCommit } from '../../raft/membership/change.ts';
import { commitByCounting, commitUpTo } from '../../raft/replication/commit.ts';
import { appendOwn } from '../../raft/replication/proposals.ts';
import type { AnyPeer } from '../metamorphic/layer.ts';

/** One step of a variant. */
interface Work<O> {
  readonly config: PeerConfig;
  /** A shallow copy of the variant's own state. */
  readonly own: O;
  state: RaftState;
  effects: Effect[];
  /** Passes an input to the Raft. */
  step(input: AnyInput): void;
  /** Changes the Raft's state with its own functions. */
  edit(change: (turn: Turn) => void): void;
}

interface Variant<O> {
  readonly base?: typeof modernRaft;
  readonly initial: O;
  readonly members?: Partial<AnyPeer>;
  start?(work: Work<O>, durable: Durable): void;
  handle?(work: Work<O>, input: AnyInput): void;
  view?(state: RaftState, own: O): PeerView;
}

function variantOf<O extends object>(choice: DesignChoice, variant: Variant<O>): AnyPeer {
  type State = { readonly raft: RaftState; readonly own: O };
  const base = (variant.base ?? modernRaft) as unknown as AnyPeer;
  function run(config: PeerConfig, { raft, own }: State, body: (work: Work<O>) => void) {
    const adopt = ({ state, effects }: { state: unknown; effects: readonly Effect[] }): void => {
      work.state = state as RaftState;
      work.effects.push(...effects);
    };
    const work: Work<O> = {
      config,
      own: { ...own },
      state: raft,
      effects: [],
      step: (input) => adopt(base.step(config, work.state, input)),
      edit(change) {
        const turn = beginTurn(config, standardRules, work.state);
        change(turn);
        saveHardState(turn);
        adopt(turn);
      },
    };
    body(work);
    return { state: { raft: work.state, own: work.own }, effects: work.effects };
  }
  return {
    ...base,
    name: choice,
    design: [choice],
    init(config, durable) {
      const { state, effects } = base.init(config, durable);
      return run(config, { raft: state as RaftState, own: variant.initial }, (work) => {
        work.effects.push(...effects);
        variant.start?.(work, durable);
      });
    },
    step: (config, state, input) =>
      run(config, state as State, (work) =>
        variant.handle === undefined ? work.step(input) : variant.handle(work, input),
      ),
    view(state) {
      const { raft, own } = state as State;
      return variant.view?.(raft, own) ?? raft;
    },
    ...variant.members,
  };
}

/** The indexes of the configuration entries after index `after`. */
function changesAfter({ log }: RaftState, after: number): number[] {
  const indexes: number[] = [];
  for (let index = after + 1; index <= log.lastIndex; index++) {
    if (log.entryAt(index)?.kind === 'config') indexes.push(index);
  }
  return indexes;
}

function asOf({ config, state }: Pick<Turn, 'config' | 'state'>, index: number) {
  return configurationAt(index, state.log, state.snapshot, config.bootstrap);
}

function appliedIn({ lastApplied, log }: RaftState): number {
  return Math.max(lastApplied, log.snapshotIndex);
}

function unapplied(state: RaftState): number[] {
  return changesAfter(state, appliedIn(state));
}

/** Appends a configuration without using it. */
function append(turn: Turn, configuration: Configuration): number {
  const { state } = turn;
  const { configuration: used, configurationIndex, progress } = state;
  const index = appendOwn(turn, { term: state.term, kind: 'config', configuration });
  Object.assign(state, { configuration: used, configurationIndex, progress });
  startFlushTimer(turn);
  return index;
}

/** Starts to use the newest configuration that the server has applied. */
function switchOver(turn: Turn): void {
  const { state, config } = turn;
  const { configuration, index } = asOf(turn, appliedIn(state));
  const isNew = configuration !== state.configuration;
  state.configuration = configuration;
  state.configurationIndex = index;
  if (state.progress === null) return;
  const { voters, outgoing, learners } = configuration;
  if (outgoing.length === 0 && !voters.includes(config.id)) {
    becomeFollower(turn, state.term, NONE);
    return;
  }
  if (isNew) {
    state.progress = trackMembers(turn, state.progress);
    commitByCounting(turn);
  }
  if (outgoing.length > 0 && unapplied(state).length === 0) {
    append(turn, { voters, outgoing: [], learners });
  }
}

/** A configuration takes effect when the service reports it as applied. */
export function applyingConfigurations(
  mistake?: 'changes before it has applied' | 'campaigns before it has applied',
): AnyPeer {
  function reconfigure(turn: Turn, wanted: Extract<AnyInput, { type: 'reconfigure' }>): void {
    const { state, effects } = turn;
    const { id, voters, learners } = wanted;
    const hasty = mistake === 'changes before it has applied';
    const pending = hasty ? changesAfter(state, state.commitIndex) : unapplied(state);
    const { voters: present, outgoing } = asOf(turn, state.log.lastIndex).configuration;
    const isBusy = pending.length > 0 || outgoing.length > 0 || state.successor !== NONE;
    if (state.role !== 'leader' || isBusy || voters.length === 0) {
      effects.push({ type: 'requestDropped', id, leader: state.leader });
      return;
    }
    const changed = [...voters, ...present].filter(
      (each) => voters.includes(each) !== present.includes(each),
    );
    const index = append(turn, { voters, outgoing: changed.length > 1 ? present : [], learners });
    effects.push({ type: 'proposalAccepted', id, index, term: state.term });
  }

  return variantOf('applied-configurations', {
    base: createModernRaftPeer({ mayLeaveJoint: () => false }),
    initial: {},
    start: (work) =>
      work.edit((turn) => {
        // A leader appended the last change only after the one before it was committed.
        commitUpTo(turn, unapplied(turn.state).at(-2) ?? 0);
        switchOver(turn);
      }),
    handle(work, input) {
      const { state } = work;
      const isTimeout = input.type === 'timer' && input.timer === 'election';
      const isTold = input.type === 'message' && input.message.type === 'TimeoutNow';
      const waits =
        mistake !== 'campaigns before it has applied' &&
        (isTimeout || isTold) &&
        unapplied(state).some((index) => index <= state.commitIndex);
      if (input.type === 'reconfigure') work.edit((turn) => reconfigure(turn, input));
      else if (!waits) work.step(input);
      else if (isTimeout) work.edit(restartElectionTimer);
      work.edit(switchOver);
    },
  });
}

/** Stores its commit index whenever that rises. */
export function storingCommit(mistake?: 'stores its last index' | 'ignores it'): AnyPeer {
  return variantOf('stored-commit', {
    initial: {},
    start(work, { commitIndex = 0 }) {
      if (mistake !== 'ignores it') work.edit((turn) => commitUpTo(turn, commitIndex));
    },
    handle(work, input) {
      const before = work.state.commitIndex;
      work.step(input);
      if (work.state.commitIndex === before) return;
      work.edit(({ state, effects }) => {
        const { term, votedFor, log } = state;
        const commitIndex = mistake === 'stores its last index' ? log.lastIndex : state.commitIndex;
        effects.push({
          type: 'saveHardState',
          token: ++state.lastToken,
          term,
          votedFor,
          commitIndex,
        });
      });
    },
  });
}

/** A leader counts its own entries at once, and acts on a commit when its writes are durable. */
export function countingUnstable(mistake?: 'applies at once' | 'sends at once'): AnyPeer {
  return variantOf<{ waiting: readonly (readonly [token: number, work: Effect])[] }>(
    'unstable-log',
    {
      initial: { waiting: [] },
      handle(work, input) {
        const { own, config } = work;
        work.step(input);
        const count = (turn: Turn): void => {
          const { progress, log, commitIndex } = turn.state;
          if (progress === null || progress[config.id]!.matchIndex === log.lastIndex) return;
          setProgress(turn, config.id, replicating(log.lastIndex));
          commitByCounting(turn);
          if (turn.state.commitIndex > commitIndex) afterCommit(turn);
          count(turn);
        };
        work.edit(count);
        const { lastToken, durableToken, commitIndex, stableIndex } = work.state;
        const isAhead = commitIndex > stableIndex && mistake !== 'sends at once';
        work.effects = work.effects
          .flatMap((effect): Effect[] => {
            if (effect.type === 'send' && isAhead) return [];
            const isWork = effect.type === 'apply' || effect.type === 'applySnapshot';
            if (!isWork || mistake === 'applies at once') return [effect];
            own.waiting = [...own.waiting, [lastToken, effect]];
            return [];
          })
          .concat(
            work.effects.flatMap((effect) =>
              effect.type === 'send' && isAhead ? [{ ...effect, requires: lastToken }] : [],
            ),
          );
        const due = own.waiting.filter(([token]) => token <= durableToken);
        work.effects.push(...due.map(([, effect]) => effect));
        own.waiting = own.waiting.slice(due.length);
      },
    },
  );
}

type Forward = { readonly type: 'Forward'; readonly command: unknown };

function isForward(message: { readonly type: string }): message is Forward {
  return message.type === 'Forward';
}

/** A follower passes proposals on to its leader. */
export function forwarding(mistake?: 'guesses the index'): AnyPeer {
  const base = modernRaft as unknown as Required<AnyPeer>;
  return variantOf('forwarded-proposals', {
    initial: {},
    members: {
      kinds: { ...base.kinds, Forward: null },
      kind: (message) => (isForward(message) ? message.type : base.kind(message)),
      claims: (message, from, to) => (isForward(message) ? null : base.claims(message, from, to)),
      describe: (message) => (isForward(message) ? message.type : base.describe(message)),
      digest: (message) => (isForward(message) ? 0 : base.digest(message)),
    },
    handle(work, input) {
      const { role, leader, term, log } = work.state;
      if (input.type === 'propose' && role === 'follower' && leader !== NONE) {
        const { id, command } = input;
        const message: Forward = { type: 'Forward', command };
        work.effects.push(
          { type: 'send', to: leader, message, requires: 0 },
          mistake === undefined
            ? { type: 'proposalForwarded', id, leader }
            : { type: 'proposalAccepted', id, index: log.lastIndex + 1, term },
        );
      } else if (!('message' in input) || !isForward(input.message)) work.step(input);
      else if (input.type === 'message') {
        work.step({ type: 'propose', id: 'forwarded', command: input.message.command });
        work.effects = work.effects.filter(
          (effect) => !('id' in effect && effect.id === 'forwarded'),
        );
      }
    },
  });
}

/** Asks for a snapshot once it has applied two entries since the last, and ignores all others. */
export function requestingSnapshots(mistake?: 'keeps the index of its request'): AnyPeer {
  return variantOf('requested-snapshots', {
    initial: { askedAt: 0 },
    handle(work, input) {
      const { own } = work;
      if (input.type !== 'snapshot') work.step(input);
      else if (own.askedAt > 0) {
        work.step(mistake === undefined ? input : { ...input, index: own.askedAt });
        own.askedAt = 0;
      }
      const { lastApplied, log } = work.state;
      if (own.askedAt > 0 || lastApplied < log.snapshotIndex + 2) return;
      own.askedAt = lastApplied;
      work.effects.push({ type: 'requestSnapshot' });
    },
  });
}

const KEPT = 4;

/** Keeps the last entries that its snapshot covers. The first of them only gives its term. */
export function keepingEntries(mistake?: 'keeps a conflicting log'): AnyPeer {
  return variantOf<{ kept: readonly (LogEntry | undefined)[] }>('trailing-entries', {
    initial: { kept: [] },
    start: ({ own }, { trailing = [] }) => void (own.kept = trailing),
    handle(work, input) {
      const { own, state: before } = work;
      work.step(input);
      const { snapshotIndex, snapshotTerm } = work.state.log;
      const { log } = before;
      if (snapshotIndex === log.snapshotIndex) return;
      const covered = Array.from({ length: snapshotIndex - log.snapshotIndex }, (_, i) =>
        log.entryAt(log.snapshotIndex + 1 + i),
      );
      const agrees = covered.at(-1)?.term === snapshotTerm;
      own.kept = agrees || mistake !== undefined ? [...own.kept, ...covered].slice(-KEPT) : [];
      work.effects = work.effects.map((effect) =>
        effect.type === 'saveSnapshot' ? { ...effect, keep: KEPT } : effect,
      );
    },
    view(state, { kept }) {
      const [first] = kept;
      if (first === undefined) return state;
      const { log } = state;
      const start = log.snapshotIndex - kept.length + 1;
      const entryAt = (index: number): LogEntry | undefined => {
        if (index > log.snapshotIndex) return log.entryAt(index);
        return index > start ? kept[index - start] : undefined;
      };
      const { lastIndex, lastTerm } = log;
      const longer = {
        snapshotIndex: start,
        snapshotTerm: first.term,
        lastIndex,
        lastTerm,
        entryAt,
      };
      return { ...state, log: longer };
    },
  });
}

/** Shows when it collects pre-votes. */
export function showingPreCandidates(mistake?: 'raises its term'): AnyPeer {
  return variantOf('pre-candidates', {
    initial: {},
    handle(work, input) {
      const before = work.state.preVotes;
      work.step(input);
      if (mistake === undefined || before !== 0 || work.state.preVotes === 0) return;
      work.edit(({ state }) => void Object.assign(state, { term: state.term + 1, votedFor: NONE }));
    },
    view: (state) => ({ ...state, preCandidate: state.preVotes !== 0 }),
  });
}

/** Shuts down when it commits its own removal. */
export function stoppingWhenRemoved(
  mistake?: 'stops before the commit' | 'stops before it has joined',
): AnyPeer {
  return variantOf('stops-when-removed', {
    initial: {},
    handle(work, input) {
      const horizon = ({ commitIndex, log }: RaftState): number =>
        mistake === 'stops before the commit' ? log.lastIndex : commitIndex;
      const isIn = (): boolean =>
        isMember(asOf(work, horizon(work.state)).configuration, work.config.id);
      const wasIn = isIn();
      const before = horizon(work.state);
      work.step(input);
      const mayLeave = wasIn || mistake === 'stops before it has joined';
      if (mayLeave && horizon(work.state) > before && !isIn()) work.effects.push({ type: 'stop' });
    },
  });
}
