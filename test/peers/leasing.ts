/**
 * The built-in Raft with leases: a leader answers reads locally while its lease is valid (Ongaro's
 * dissertation, §6.4.1).
 *
 * A follower that grants a lease promises not to vote for the minimum election timeout, even across
 * a restart. The lease starts when the leader requests it, and is shortened by the maximum clock
 * drift.
 */
import {
  plainMeaning,
  type Effect,
  type Input,
  type Peer,
  type PeerConfig,
  type PeerId,
  type StepResult,
} from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

/** A leader's request for a lease, or a follower's grant. */
interface Renewal {
  readonly type: 'Renew' | 'Renewed';
  readonly term: number;
  readonly round: number;
}

type Message = RaftMessage | Renewal;

export interface LeasingState {
  readonly raft: RaftState;
  /** Whether it has promised not to vote. */
  readonly isBound: boolean;
  /** On a leader: its latest round, and the grants for it. Empty once the round is decided. */
  readonly round: number;
  readonly grants: readonly PeerId[];
  /** The timer that ends the current lease, or '' if it holds none. */
  readonly lease: string;
}

type Result = StepResult<LeasingState, Message>;

const ELECTION = 'election';
const PROMISE = 'promise';
const NO_LEASE = { round: 0, grants: [], lease: '' } as const;

/** Two timers are needed because the current lease overlaps the next round. */
const LEASES = ['lease 0', 'lease 1'] as const;

function timerOf(round: number): string {
  return LEASES[round % 2]!;
}

/** The index at which it may answer a read locally, or -1 if it may not. */
function readIndex({ raft: { role, term, log, commitIndex }, lease }: LeasingState): number {
  if (role !== 'leader' || lease === '') return -1;
  const newest =
    commitIndex === log.snapshotIndex ? log.snapshotTerm : log.entryAt(commitIndex)?.term;
  // A leader knows the commit index only after it has committed an entry of its own term.
  return newest === term ? commitIndex : -1;
}

function inRaft(config: PeerConfig, state: LeasingState, input: Input<RaftMessage>): Result {
  const { state: next, effects } = raft.step(config, state.raft, input);
  const leadsOn = next.role === 'leader' && next.term === state.raft.term;
  return { state: { ...state, raft: next, ...(leadsOn ? {} : NO_LEASE) }, effects };
}

function promise({ electionTimeoutMinUs: us }: PeerConfig): Effect<Message> {
  return { type: 'setTimer', timer: PROMISE, minUs: us, maxUs: us };
}

/** Requests the next lease with a heartbeat, unless a round is still pending. */
function renew(config: PeerConfig, state: LeasingState): Result {
  const round = state.round + 1;
  const timer = timerOf(round);
  const isFree = state.grants.length === 0 && state.lease !== timer;
  if (state.raft.role !== 'leader' || !isFree) return { state, effects: [] };
  const { id, peers, electionTimeoutMinUs, clockDriftPpm } = config;
  const us = Math.floor(
    (electionTimeoutMinUs * (1_000_000 - clockDriftPpm)) / (1_000_000 + clockDriftPpm),
  );
  const message: Renewal = { type: 'Renew', term: state.raft.term, round };
  const others = peers.filter((peer) => peer !== id);
  return {
    state: { ...state, round, grants: [id] },
    effects: [
      { type: 'setTimer', timer, minUs: us, maxUs: us },
      ...others.map((to): Effect<Message> => ({ type: 'send', to, message, requires: 0 })),
    ],
  };
}

function onTimer(config: PeerConfig, state: LeasingState, timer: string): Result {
  if (timer === PROMISE) return { state: { ...state, isBound: false }, effects: [] };
  if (timer === timerOf(state.round) && state.grants.length > 0) {
    return { state: { ...state, grants: [] }, effects: [] };
  }
  if (timer === state.lease) return { state: { ...state, lease: '' }, effects: [] };
  if (timer === ELECTION && state.isBound) {
    const { electionTimeoutMinUs: minUs, electionTimeoutMaxUs: maxUs } = config;
    return { state, effects: [{ type: 'setTimer', timer, minUs, maxUs }] };
  }
  if (timer !== 'heartbeat') return inRaft(config, state, { type: 'timer', timer });
  const beat = inRaft(config, state, { type: 'timer', timer });
  const { state: next, effects } = renew(config, beat.state);
  return { state: next, effects: [...beat.effects, ...effects] };
}

function onRenewal(
  config: PeerConfig,
  state: LeasingState,
  from: PeerId,
  { type, term, round }: Renewal,
): Result {
  const { role, term: current, hardStateToken: requires } = state.raft;
  if (term !== current) return { state, effects: [] };
  if (type === 'Renew') {
    if (role !== 'follower') return { state, effects: [] };
    const message: Renewal = { type: 'Renewed', term, round };
    const reply = { type: 'send', to: from, message, requires } as const;
    return { state: { ...state, isBound: true }, effects: [promise(config), reply] };
  }
  const { grants } = state;
  const counts = round === state.round && grants.length > 0 && !grants.includes(from);
  if (!counts) return { state, effects: [] };
  const granted = [...grants, from];
  const isDecided = granted.length * 2 > config.peers.length;
  const news = isDecided ? { grants: [], lease: timerOf(round) } : { grants: granted };
  return { state: { ...state, ...news }, effects: [] };
}

export const leasing: Peer<LeasingState, Message, 'read'> = {
  name: 'leasing',
  inputs: ['read'],
  init(config, durable) {
    const { state, effects } = raft.init(config, durable);
    // It may have granted a lease before the crash, unless it has never seen a term.
    const isBound = durable.term > 0;
    return {
      state: { raft: state, isBound, ...NO_LEASE },
      effects: isBound ? [...effects, promise(config)] : effects,
    };
  },
  step(config, state, input) {
    if (input.type === 'timer') return onTimer(config, state, input.timer);
    if (input.type === 'read') {
      const { id } = input;
      const index = readIndex(state);
      const { leader } = state.raft;
      const dropped = { type: 'requestDropped', id, leader } as const;
      return { state, effects: [index < 0 ? dropped : { type: 'readReady', id, index }] };
    }
    if (input.type !== 'message') return inRaft(config, state, input);
    const { from, message } = input;
    if (!isOfRaft(message)) return onRenewal(config, state, from, message);
    if (message.type === 'RequestVote' && state.isBound) return { state, effects: [] };
    return inRaft(config, state, { type: 'message', from, message });
  },
  view: (state) => state.raft,
  timer: (name) => (name.startsWith('lease') ? 'lease' : plainMeaning(name)),
  kinds: { ...raft.kinds, Renew: null, Renewed: null },
  kind: (message) => (isOfRaft(message) ? raft.kind(message) : message.type),
  claims: (message, from, to) => (isOfRaft(message) ? raft.claims(message, from, to) : null),
};

function isOfRaft(message: Message): message is RaftMessage {
  return message.type !== 'Renew' && message.type !== 'Renewed';
}
