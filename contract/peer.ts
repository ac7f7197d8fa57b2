/**
 * The seam between a consensus peer and the world that runs it.
 *
 * A peer is three pure functions: `init` builds a state from what was durable, `step` turns a state and an input into a new
 * state and a list of effects, `view` shows what observers may read. It has no clock, no random numbers and no I/O. The
 * world owns time and chance: a peer asks for a timer *by range*, and the world draws the delay. The simulator knows peers
 * only through this file, so any peer written against it can be fuzzed, replayed and shrunk.
 */

import type { StepResult } from './effects.ts';
import type { Input, OptionalInput } from './inputs.ts';
import type { Configuration, LogEntry, PeerId, Snapshot } from './log.ts';
import type { MessageMeaning, TimerMeaning } from './meanings.ts';
import type { Claims, PeerMessage } from './messages.ts';
import type { OptionSpecs, OptionValues } from './options.ts';
import type { Us } from './time.ts';
import type { Service } from './service.ts';
import type { PeerView } from './view.ts';

export type * from './effects.ts';
export * from './inputs.ts';
export * from './log.ts';
export type * from './messages.ts';
export type * from './time.ts';
export * from './view.ts';

/** What the peer finds on its disk when it starts: the result of every write that became durable, and nothing more. */
export interface Durable {
  readonly term: number;
  readonly votedFor: PeerId;
  /** `null` until the first snapshot. */
  readonly snapshot: Snapshot | null;
  /** The entries after `snapshot.index` (after 0 if there is none), in order, without a gap. */
  readonly entries: readonly LogEntry[];
  /** The files that the peer has saved (`saveBlob`), by key. Absent if there are none. */
  readonly blobs?: Readonly<Record<string, unknown>>;
}

/** Where a peer may keep its term, vote and log (see `Peer.storage`). */
export const STORAGES = ['log', 'blobs', 'hidden'] as const;
export type Storage = (typeof STORAGES)[number];

/** What a peer may require from the world (see `Peer.needs`). */
export const NEEDS = ['chance', 'clock'] as const;
export type Need = (typeof NEEDS)[number];

/** What a step does to the state that it is given (see `Peer.states`). */
export const STATES = ['immutable', 'mutable', 'unrepeatable'] as const;
export type States = (typeof STATES)[number];

/** Random numbers, drawn by the world so that runs can be replayed. Valid for one step only. */
export interface Chance {
  /** A random integer, 0 .. 2^32-1. */
  word(): number;
  /** A random integer, 0 .. n-1, for n up to 2^32. */
  below(n: number): number;
}

/**
 * What a clock that knows its own error says: the true time lies within. Valid for one step only; the next one may be told
 * an earlier interval.
 */
export interface Clock {
  readonly earliestUs: Us;
  readonly latestUs: Us;
}

/** What every peer is told at start. All durations are virtual microseconds. */
export interface PeerConfig {
  readonly id: PeerId;
  /** All servers there are, this one included, ascending. */
  readonly peers: readonly PeerId[];
  /**
   * The cluster's first configuration, in effect until the log or the snapshot holds another (etcd/raft: the bootstrap
   * ConfState). A server that it does not name starts outside the cluster.
   */
  readonly bootstrap: Configuration;
  /** Range of the randomised election timeout, both ends included (Raft §5.2). 1 <= min <= max. */
  readonly electionTimeoutMinUs: Us;
  readonly electionTimeoutMaxUs: Us;
  /** Interval between a leader's heartbeats; at least 1, sensibly a fraction of the election timeout. */
  readonly heartbeatUs: Us;
  /** Whether a new leader appends an empty entry at once (Raft §8). The 6.824 lab wants none. */
  readonly noopOnElection: boolean;
  /** Upper bound on the entries of one AppendEntries; at least 1. */
  readonly maxEntriesPerMessage: number;
  /** Upper bound on unacknowledged AppendEntries to one follower; at least 1 (etcd/raft: MaxInflightMsgs). */
  readonly maxInflight: number;
  /**
   * No server's timers run faster or slower than this, in parts per million of the true rate. A lease that is to end before
   * a timeout of T elsewhere may last T * (1,000,000 - drift) / (1,000,000 + drift).
   */
  readonly clockDriftPpm: number;
  /** The peer's own options (see `Peer.options`), all of them set. Present if the peer has any. */
  readonly options?: OptionValues;
  /** Present if the peer needs it (see `Peer.needs`). */
  readonly chance?: Chance;
  /** Present if the peer needs it (see `Peer.needs`). */
  readonly clock?: Clock;
}

/**
 * A consensus protocol, as pure functions. `S` must be an immutable value, unless `states` says otherwise: the world keeps
 * old states and expects them to stay valid for ever. Nothing here may read a clock, draw random numbers, do I/O or keep
 * state outside `S`.
 *
 * Only four members are required. Each optional one tells the world more, which enables more rules, more counted situations
 * and clearer reports.
 */
export interface Peer<
  S = unknown,
  M extends PeerMessage = PeerMessage,
  I extends OptionalInput = never,
> {
  /** Short name for reports and files, such as `raft`. */
  readonly name: string;
  /** Builds the state of a fresh incarnation from what was durable, with the effects of starting (its first timer). */
  init(config: PeerConfig, durable: Durable): StepResult<S, M>;
  step(config: PeerConfig, state: S, input: Input<M, I>): StepResult<S, M>;
  view(state: S): PeerView;

  /**
   * Bookkeeping rules that this peer opts into, by name, such as `Next Beyond Match`. They are not rules of Raft, but of one
   * way to keep the books. Default: none.
   */
  readonly rules?: readonly string[] | undefined;
  /** The peer's own options, by name. Schedules carry them, and `config.options` holds their values. */
  readonly options?: OptionSpecs;
  /**
   * What the peer requires from the world. `chance`: random numbers, drawn from `config.chance`. The numbers drawn in a step
   * depend on the seed, the server and the input, and on no other step. `clock`: the time, from `config.clock`; such a peer
   * runs only where a clock decides what happens next.
   */
  readonly needs?: readonly Need[];
  /**
   * The optional inputs that this peer handles; name them in the type, too: `Peer<S, M, 'read' | 'transfer'>`. What it does
   * not declare never comes. Default: none.
   */
  readonly inputs?: readonly OptionalInput[];
  /**
   * What `step` does to the state that it is given. Default: `immutable`.
   *
   * - `immutable`: it leaves the state as it was, and returns another one.
   * - `mutable`: it may change the state in place, as a class or a WebAssembly instance does, and return it. To go back, the
   *   world starts another state and gives it the same inputs again. Effects are values all the same.
   * - `unrepeatable`: the same, but code that the world does not run has a part in it, so the same inputs may lead elsewhere.
   *   Such a peer only runs forwards: whatever needs an earlier state of it throws RaftSimError E_USAGE.
   */
  readonly states?: States;
  /**
   * Copies a mutable state, as plain data or bytes that later steps do not change. With it, the world need not repeat all
   * inputs since the server's start. Called when an earlier state may be needed, not at each step.
   */
  save?(state: S): unknown;
  /** Makes a new state of what `save` returned, which may be restored any number of times. */
  restore?(config: PeerConfig, saved: unknown): S;
  /**
   * Where the peer keeps its term, vote and log; required of one that saves blobs. `log`: it stores them with
   * `saveHardState`, `appendEntries` and `saveSnapshot`, and blobs beside. `blobs`: in files of its own, which the world
   * cannot read; so the rules that compare a server with its disk do not watch it. `hidden`: the same, and `view` shows no
   * more of the log than has been applied; so the rules about the rest of it do not watch either.
   */
  readonly storage?: Storage | undefined;
  /** What the cluster does for its clients. Default: it keeps their commands in order, and clients only learn that. */
  readonly service?: Service | undefined;
  /**
   * The purpose of each kind of message, by name; null if no meaning fits. If omitted, each `type` is a kind of its own with
   * an unknown purpose.
   */
  readonly kinds?: Readonly<Record<string, MessageMeaning | null>>;
  /**
   * The kind of a message, if its `type` is not specific enough; one of `kinds`, if those are given. Decisions refer to
   * messages by kind: "the 3rd AppendEntries from n1 to n2".
   */
  kind?(message: M): string;
  /** The purpose of a timer. Default: a timer named `election`, `heartbeat`, `flush` or `lease` has that purpose. */
  timer?(name: string): TimerMeaning | null;
  /**
   * What `message`, sent from `from` to `to`, asserts about its sender; null if nothing. If omitted, no message asserts
   * anything, and the rules that compare claims (Vote Once, Effect Ordering, Acknowledged Kept) have nothing to check.
   */
  claims?(message: M, from: PeerId, to: PeerId): Claims | null;
  /** One line for traces, without sender and receiver: `AppendEntries t3 prev 5/2 [6/3] c4`. Default: its fields. */
  describe?(message: M): string;
  /** A 32-bit integer that depends on the whole message; part of the trace hash. Default: the world computes one. */
  digest?(message: M): number;

  /** @deprecated Use `kinds`. */
  readonly messageKinds?: readonly string[];
  /** @deprecated Use `kind`. */
  messageKind?(message: M): number;
  /** @deprecated Use `claims`. */
  claimedVote?(message: M, from: PeerId, to: PeerId): PeerId;
  /** @deprecated Use `claims`. */
  claimedMatch?(message: M): number;
}
