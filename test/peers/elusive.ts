/** Bugs that the scenario `portfolio` misses, because it lacks the run or the check for them. */
import {
  changed,
  faultyPeer,
  isSoleVoter,
  modelPeer,
  received,
  sent,
  standardStep,
  type Input,
  type Result,
} from './bug-model.ts';
import type { Peer, PeerConfig, PeerId } from '../../contract/index.ts';
import type { RaftState } from '../../raft/index.ts';

/** Counts `from` as a confirmation of the first `count` pending reads. */
function confirming(state: RaftState, from: PeerId, count: number): RaftState {
  const reads = state.reads.map((read, i) =>
    i < count ? { ...read, confirmedBy: read.confirmedBy | (1 << (from - 1)) } : read,
  );
  return { ...state, reads };
}

/** A reply from any round of heartbeats confirms all pending reads. */
const anyReplyConfirms = modelPeer('any-reply-confirms', (config, state, input) => {
  const reply = received(input, 'AppendEntriesReply');
  const isCurrent = reply?.message.term === state.term;
  return standardStep(config, isCurrent ? confirming(state, reply.from, Infinity) : state, input);
});

interface WithRounds extends RaftState {
  /** The round of each read's first attempt in this leadership. */
  readonly firstRounds?: Readonly<Record<string, number>>;
}

/** A reply to a read's first attempt confirms its retry and all earlier reads (etcd-io/raft#397). */
const retryKeepsRound = modelPeer('retry-keeps-round', (config, state: WithRounds, input) => {
  const { firstRounds = {} } = state;
  const reply = received(input, 'AppendEntriesReply');
  const count =
    reply?.message.term === state.term
      ? 1 + state.reads.findLastIndex(({ id }) => firstRounds[id] === reply.message.round)
      : 0;
  const next = standardStep(
    config,
    count > 0 ? confirming(state, reply!.from, count) : state,
    input,
  );
  if (next.state.role !== 'leader') return next;
  const pending = Object.fromEntries(next.state.reads.map(({ id, round }) => [id, round]));
  return changed<WithRounds>(next, { firstRounds: { ...pending, ...firstRounds } });
});

/** A candidate that times out starts the next election without a pre-vote (canonical/raft#196). */
const candidateSkipsPreVote = faultyPeer(
  'candidate-skips-pre-vote',
  (_config, { role }, { type }) => role === 'candidate' && type === 'timer',
  (config, state, input) =>
    standardStep({ ...config, options: { ...config.options, preVote: false } }, state, input),
);

/** A sole voter ignores the reads that learners forward (etcd-io/etcd#10589). */
const learnerReadIgnored = faultyPeer(
  'learner-read-ignored',
  ({ id }, state, input) =>
    isSoleVoter(state.configuration, id) && received(input, 'ReadIndex') !== null,
  (_config, state) => ({ state, effects: [] }),
);

/** A change that must wait is reported as accepted at the end of the log (etcd-io/raft#354). */
const refusalReportedAsAccepted = faultyPeer(
  'refusal-reported-as-accepted',
  (_config, state, { type }) =>
    type === 'reconfigure' &&
    state.role === 'leader' &&
    state.configurationIndex > state.commitIndex,
  (_config, state, input) => {
    const { id } = input as Extract<Input, { type: 'reconfigure' }>;
    const { term, log } = state;
    return { state, effects: [{ type: 'proposalAccepted', id, index: log.lastIndex, term }] };
  },
);

/** An accepted change is reported as rejected. */
const changeReportedAsRejected = modelPeer(
  'change-reported-as-rejected',
  (config, state, input) => {
    const next = standardStep(config, state, input);
    if (input.type !== 'reconfigure') return next;
    const effects = next.effects.map((effect) =>
      effect.type === 'proposalAccepted'
        ? ({ type: 'requestDropped', id: effect.id, leader: 0 } as const)
        : effect,
    );
    return { state: next.state, effects };
  },
);

/** A transfer is reported as successful as soon as the target has been told (hashicorp/raft#487). */
const transferReportedEarly = modelPeer('transfer-reported-early', (config, state, input) => {
  const next = standardStep(config, state, input);
  if (sent(next, 'TimeoutNow').length === 0) return next;
  const result = { type: 'transferResult', to: next.state.successor, succeeded: true } as const;
  return { state: next.state, effects: [...next.effects, result] };
});

/** A snapshot stores the newest configuration, even if its entry lies beyond the snapshot. */
const snapshotTakesNewest = faultyPeer(
  'snapshot-takes-newest',
  (_config, _state, { type }) => type === 'snapshot',
  (config, state, input) => {
    const next = standardStep(config, { ...state, configurationIndex: 0 }, input);
    return changed(next, { configurationIndex: state.configurationIndex });
  },
);

interface WithExpiries extends RaftState {
  /** When each lease timer is due, by the server's clock. */
  readonly expiries?: Readonly<Record<string, number>>;
}

/** Ends leases by the clock instead of by timers. With `isExact`, it ignores the clock's error. */
function clockLeases(name: string, isExact: boolean): Peer {
  function step({ clock, ...config }: PeerConfig, before: WithExpiries, input: Input): Result {
    const middleUs = (clock!.earliestUs + clock!.latestUs) / 2;
    const expiries: Record<string, number> = {};
    let state: RaftState = before;
    for (const [timer, dueUs] of Object.entries(before.expiries ?? {})) {
      if ((isExact ? middleUs : clock!.latestUs) < dueUs) expiries[timer] = dueUs;
      else ({ state } = standardStep(config, state, { type: 'timer', timer }));
    }
    const isLeaseTimer = input.type === 'timer' && input.timer.startsWith('lease');
    const next = isLeaseTimer ? { state, effects: [] } : standardStep(config, state, input);
    for (const effect of next.effects) {
      if (effect.type !== 'setTimer' || !effect.timer.startsWith('lease')) continue;
      expiries[effect.timer] = (isExact ? middleUs : clock!.earliestUs) + effect.minUs;
    }
    return changed<WithExpiries>(next, { expiries });
  }
  return { ...(modelPeer(name, step) as Peer), needs: ['clock'] };
}

/** A correct peer that needs a clock. */
export const carefulClockLeases = clockLeases('careful-clock-leases', false);

/** Each faulty peer, with the codes of the violations that expose it. */
export const ELUSIVE: readonly (readonly [peer: Peer, codes: readonly string[]])[] = [
  [anyReplyConfirms, ['stale', 'no-order']],
  [retryKeepsRound, ['stale', 'no-order']],
  [candidateSkipsPreVote, ['term-raised', 'deposed']],
  [learnerReadIgnored, ['not-answered', 'not-read']],
  [refusalReportedAsAccepted, ['accepted-without-change']],
  [changeReportedAsRejected, ['rejected-but-appended']],
  [transferReportedEarly, ['transfer-not-made']],
  [snapshotTakesNewest, ['other-configuration']],
  [clockLeases('clock-taken-as-exact', true), ['stale', 'no-order']],
];
