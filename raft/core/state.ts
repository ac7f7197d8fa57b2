/**
 * The state of one peer, as an immutable value. A step works on a private {@link draft} of it, which becomes the next
 * state; nested values (log, progress) are replaced, never changed.
 */
import {
  NONE,
  type Configuration,
  type Durable,
  type PeerConfig,
  type PeerId,
  type PeerView,
  type RequestId,
  type Role,
  type Snapshot,
  type WriteToken,
} from '../../contract/peer.ts';
import { RaftLog } from '../log/log.ts';
import { NO_WRITES, type PendingWrites } from '../log/pending-writes.ts';
import type { Inheritance } from './lease-guard.ts';
import type { Progress } from './progress.ts';
import type { Rules } from './rules.ts';
import { bootstrapIn } from '../../deprecated/contract/built-in.ts';

/** A read that a leader will allow when a majority has confirmed that it leads. */
export interface PendingRead {
  readonly id: RequestId;
  /** Whose service answers: the leader's own, or that of a follower who asked. */
  readonly by: PeerId;
  /** What was committed when the client asked. */
  readonly index: number;
  /** The round of heartbeats that confirms it. */
  readonly round: number;
  /** Who has done so, as a set. */
  readonly confirmedBy: number;
}

export const NO_READS: readonly PendingRead[] = [];

export const NOTHING_FORWARDED: readonly RequestId[] = [];

/** For how long a leader may answer reads by itself. */
export interface Lease {
  /** The timer that ends it; `null`: it holds none. */
  readonly held: string | null;
  /** The next one: the timer that would end it, the round of heartbeats that asks for it, and who has granted it, as a set. */
  readonly asked: {
    readonly timer: string;
    readonly round: number;
    readonly granted: number;
  } | null;
  /** There are no more in this term. */
  readonly isForgone: boolean;
}

export const NO_LEASE: Lease = { held: null, asked: null, isForgone: false };

/** It is its own {@link PeerView}. */
export interface RaftState extends PeerView {
  readonly term: number;
  /** The candidate voted for in `term`, or NONE. */
  readonly votedFor: PeerId;
  readonly role: Role;
  readonly leader: PeerId;
  readonly log: RaftLog;
  /** The snapshot that the log begins with. */
  readonly snapshot: Snapshot | null;
  /** Known to be committed; everything up to here has been handed to the service. */
  readonly commitIndex: number;
  readonly lastApplied: number;
  /** In effect here: the newest in the log. */
  readonly configuration: Configuration;
  /** Where it is in the log; at or below the snapshot's end if it is not. */
  readonly configurationIndex: number;

  /** Who would vote for us, as a set; 0: no pre-vote is under way. */
  readonly preVotes: number;
  /** Candidate: who voted for us, as a set (bit `id - 1`); our own vote joins it when it is durable. */
  readonly votes: number;
  /** Leader: by peer id, slot 0 unused; the own slot counts what is durable here. Otherwise `null`. */
  readonly progress: readonly (Progress | null)[] | null;
  /** Leader: whether the `flush` timer is running. */
  readonly flushPending: boolean;
  /** Leader: from whom it has heard since it last checked, as a set. */
  readonly heardFrom: number;
  /** Leader: who is to succeed it; NONE: nobody. */
  readonly successor: PeerId;
  /** Leader: rounds of heartbeats begun for the sake of reads, and the reads that wait for one. */
  readonly readRound: number;
  readonly reads: readonly PendingRead[];
  /** Follower: the reads about which it has asked its leader. */
  readonly forwarded: readonly RequestId[];
  readonly lease: Lease;
  /** Leader: what it has from its predecessors, if it has a clock (see lease-guard.ts). */
  readonly inheritance: Inheritance | null;
  /** Whether it may have promised to support nobody but its leader until the election timer fires (Dissertation §6.4.1). */
  readonly hasPromised: boolean;

  /** The last write issued, the last one known to be durable, and the last one of term and vote. */
  readonly lastToken: WriteToken;
  readonly durableToken: WriteToken;
  readonly hardStateToken: WriteToken;
  /** The log up to here is durable, as it stands now. */
  readonly stableIndex: number;
  /** What becomes durable next. */
  readonly pendingWrites: PendingWrites;
}

/** A state under construction. */
export type Draft = { -readonly [Field in keyof RaftState]: RaftState[Field] };

/** A private copy. Naming each field is an order of magnitude faster than spreading the state. */
export function draft(s: RaftState): Draft {
  return {
    term: s.term,
    votedFor: s.votedFor,
    role: s.role,
    leader: s.leader,
    log: s.log,
    snapshot: s.snapshot,
    commitIndex: s.commitIndex,
    lastApplied: s.lastApplied,
    configuration: s.configuration,
    configurationIndex: s.configurationIndex,
    preVotes: s.preVotes,
    votes: s.votes,
    progress: s.progress,
    flushPending: s.flushPending,
    heardFrom: s.heardFrom,
    successor: s.successor,
    readRound: s.readRound,
    reads: s.reads,
    forwarded: s.forwarded,
    lease: s.lease,
    inheritance: s.inheritance,
    hasPromised: s.hasPromised,
    lastToken: s.lastToken,
    durableToken: s.durableToken,
    hardStateToken: s.hardStateToken,
    stableIndex: s.stableIndex,
    pendingWrites: s.pendingWrites,
  };
}

/** A follower that remembers what was durable, and nothing else (Raft figure 2). */
export function initialState(config: PeerConfig, rules: Rules, durable: Durable): RaftState {
  const { term, votedFor, snapshot, entries } = durable;
  const base = RaftLog.startingAfter(snapshot?.index ?? 0, snapshot?.term ?? 0);
  const log = base.append(entries);
  const { configuration, index } = rules.configurationOnDisk(log, snapshot, bootstrapIn(config));
  return {
    term,
    votedFor,
    role: 'follower',
    leader: NONE,
    log,
    snapshot,
    commitIndex: base.lastIndex,
    lastApplied: base.lastIndex,
    configuration,
    configurationIndex: index,
    preVotes: 0,
    votes: 0,
    progress: null,
    flushPending: false,
    heardFrom: 0,
    successor: NONE,
    readRound: 0,
    reads: NO_READS,
    forwarded: NOTHING_FORWARDED,
    lease: NO_LEASE,
    inheritance: null,
    hasPromised: rules.extensionsOf(config).leaseReads && rules.mayHavePromised(term),
    lastToken: 0,
    durableToken: 0,
    hardStateToken: 0,
    stableIndex: log.lastIndex,
    pendingWrites: NO_WRITES,
  };
}
