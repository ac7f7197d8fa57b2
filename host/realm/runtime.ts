/** The interface between the simulator and the adapter of a hosted Raft. */
import type { PeerId, Role } from '../../contract/index.ts';

/** A JSON value. */
export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [key: string]: Json };

/**
 * The services that the simulator provides to one server. The global timers, `Date` and
 * `Math.random` work as usual, but are simulated. Output to `console` is discarded.
 */
export interface Runtime {
  /** This server. */
  readonly id: PeerId;
  /** All servers, this one included. */
  readonly peers: readonly PeerId[];
  /** What was durable when the server started, by key. */
  readonly disk: Readonly<Record<string, Json>>;
  /** Sends a message once all earlier writes are durable. It may be lost, duplicated or delayed. */
  readonly send: (to: PeerId, message: Json) => void;
  /**
   * Calls {@link Guest.answer} on another server. Rejects if no reply arrives within `timeoutMs` of
   * virtual time (default: 1000), whether the request or the reply was lost.
   */
  readonly call: (to: PeerId, request: Json, timeoutMs?: number) => Promise<Json>;
  /** Stores a value and resolves when it is durable. A crash before then may lose it. */
  readonly store: (key: string, value: Json) => Promise<void>;
  /** Reports that the command at `index` is applied. Indices start at 1 and must be consecutive. */
  readonly apply: (index: number, command: Json) => void;
}

/** The state that a server reports. */
export interface Shown {
  readonly role: Role;
  readonly term: number;
  /** The leader, if this server knows one. */
  readonly leader?: PeerId | undefined;
  readonly votedFor?: PeerId | undefined;
}

/** A server as its adapter presents it. An exception or rejection fails the run. */
export interface Guest {
  /** Handles a message. */
  receive(from: PeerId, message: Json): unknown;
  /** Handles a {@link Runtime.call} and returns the reply. */
  answer?(from: PeerId, request: Json): unknown;
  /**
   * Handles a client's command. Return false to reject it because this server is not the leader.
   */
  propose(command: Json): unknown;
  show(): Shown;
}

/** The default export of an adapter module. */
export type Boot = (runtime: Runtime) => Guest;
