/**
 * The interface between the lab's harness and a cluster: starting and crashing servers, controlling
 * links, and virtual time. The tests depend on nothing else, so they run on any implementation.
 */
import type { ApplyMsg, LabCommand, LabEnv, StartResult, StateResult, LabKeyValue } from './api.ts';
import type { Solution } from './guest.ts';

/** A random stream for the harness. It is independent of those of the network and the peers. */
export interface LabRandom {
  /** Returns a uniform integer in 0..n-1, for n in 1..2^31 (Go: `rand.Int() % n`). */
  int(n: number): number;
}

/** The client-side interface of a user-written key/value service. */
export interface OwnKeyValue {
  readonly makeClerk: LabKeyValue['makeClerk'];
  /** Calls server `i`, which must be up. Resolves to null if it is killed before it replies. */
  call(i: number, method: string, args: unknown): Promise<unknown>;
  /** Returns the environment for a client. `name` selects its random stream. */
  env(name: string): LabEnv;
}

export interface LabCluster {
  /** Number of servers, numbered 0..size-1. */
  readonly size: number;
  /** The solution that the servers run as guests, if any. Its edition decides how services behave. */
  readonly solution?: Solution | null;
  /** Virtual milliseconds since the test began. May be fractional. */
  nowMs(): number;
  /** Waits for `ms` of virtual time. A test may await only this and its own tasks. */
  sleep(ms: number): Promise<void>;
  /** Returns a named stream, such as `client 2`. Asking again continues the same stream. */
  random(name: string): LabRandom;

  /** Whether server `i` is running (Go: `cfg.rafts[i] != nil`), connected or not. */
  isUp(i: number): boolean;
  /** Starts `i` from its persisted state. On return it is up, with all its endpoints disabled. */
  boot(i: number): void;
  /** Kills `i`. Its persisted state survives. */
  crash(i: number): void;
  /** Proposes a command to server `i`, which must be up. */
  start(i: number, command: LabCommand): StartResult;
  getState(i: number): StateResult;
  /**
   * Notifies server `i` that its service has a snapshot up to `index` (Go: `Snapshot`). May be
   * called from {@link onApply}.
   */
  snapshot(i: number, index: number, data: Uint8Array): void;
  /**
   * Returns whether server `i` accepts this snapshot (Go: `CondInstallSnapshot`). Call it from
   * {@link onApply}.
   */
  condInstallSnapshot(i: number, term: number, index: number, data: Uint8Array): boolean;
  /**
   * Makes servers that start from now on run the user's key/value service. Returns null if the peer
   * does not provide one.
   */
  serveKeyValue(maxRaftState: number): OwnKeyValue | null;
  /** Receives the servers' apply messages, in order. The harness sets it before the first boot. */
  onApply: (i: number, message: ApplyMsg) => void;

  /** Controls the endpoint for calls from `from` to `to` and their replies. All start disabled. */
  enable(from: number, to: number, enabled: boolean): void;
  /** Go: `net.Reliable(yes)`. */
  setReliable(reliable: boolean): void;
  /** Go: `net.LongReordering(yes)`. */
  setLongReordering(reorder: boolean): void;
  /** Go: `net.LongDelays(yes)`. */
  setLongDelays(long: boolean): void;

  /** Requests that server `i` has received since it last started (Go: `net.GetCount`). */
  rpcCount(i: number): number;
  /** All calls so far, including failed ones (Go: `net.GetTotalCount`). */
  totalRpcs(): number;
  /** Bytes of all requests, and of all replies that arrived (Go: `net.GetTotalBytes`). */
  totalBytes(): number;
  /**
   * Bytes of the persisted Raft state of `i`, excluding the snapshot (Go:
   * `saved[i].RaftStateSize()`). Also works while `i` is down.
   */
  raftStateSize(i: number): number;
  /** The stored snapshot of `i`, or null. Works while `i` is down. */
  storedSnapshot(i: number): Uint8Array | null;
}
