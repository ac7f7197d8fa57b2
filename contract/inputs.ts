/** Inputs: the events that the simulator delivers to a peer. */
import type { Command, PeerId } from './log.ts';
import type { PeerMessage } from './messages.ts';

/**
 * Identifies a group of writes. A peer numbers its writes 1, 2, 3, ... within one incarnation (the
 * time between a start and a crash), and they become durable in that order. A send that depends on
 * no write uses 0.
 */
export type WriteToken = number;

/**
 * Identifies a client request; for example, `c3.9` is the 9th operation of client 3. The peer
 * quotes it in its answer. A client that gets no answer retries with the same id, at the same
 * server or another. A crash discards the server's open requests.
 */
export type RequestId = string;

/** One call of the client API of a peer that runs its own store. @internal */
export interface StoreCall {
  /** Identifies the call within its run. */
  readonly number: number;
  /** The input of the service. */
  readonly operation: unknown;
  /** Names the operation. Two calls share a name only if a store with sessions gets a retry. */
  readonly name: string;
  /** A session begins its next operation, with the next `sequence`, only after an answer. */
  readonly session: { readonly client: number; readonly sequence: number };
}

/** The inputs that every peer must handle. Each input is one event of the simulation. */
type CommonInput<M extends PeerMessage> =
  /** A message arrived. It may be late or duplicated, and its sender may have crashed since. */
  | { readonly type: 'message'; readonly from: PeerId; readonly message: M }
  /** The named timer fired. A replaced or cancelled timer never fires. */
  | { readonly type: 'timer'; readonly timer: string }
  /**
   * A client proposes a command. Answer with `proposalAccepted` or `requestDropped`, in this step
   * or a later one. If the client retries an open request, one answer suffices.
   */
  | {
      readonly type: 'propose';
      readonly id: RequestId;
      readonly command: Command;
      /** @internal Replaces `command` for a peer with its own store. */
      readonly call?: StoreCall;
    }
  /** All writes up to and including `token` are durable. One input may cover any number of writes. */
  | { readonly type: 'persisted'; readonly token: WriteToken }
  /** The service has applied everything up to and including `index`. More may still be queued. */
  | { readonly type: 'applied'; readonly index: number }
  /** The service took a snapshot at `index`, and may have applied more since. The log up to there may be compacted. */
  | { readonly type: 'snapshot'; readonly index: number; readonly data: unknown };

/** The inputs that a peer receives only if it lists them in `Peer.inputs`. */
interface OptionalInputs<M extends PeerMessage> {
  /**
   * A client wants to read the service's state. Answer with `readReady` or `requestDropped`, in
   * this step or a later one. The client reads this server's service as soon as it has applied the
   * index in the answer.
   */
  readonly read: {
    readonly type: 'read';
    readonly id: RequestId;
    /** @internal Present for a peer with its own store. */
    readonly call?: StoreCall;
  };
  /**
   * An operator requests a configuration with these voters and learners. Answer as for `propose`,
   * once the configuration is in the log. The peer chooses the intermediate steps. It must refuse a
   * request without voters.
   */
  readonly reconfigure: {
    readonly type: 'reconfigure';
    readonly id: RequestId;
    readonly voters: readonly PeerId[];
    readonly learners: readonly PeerId[];
  };
  /** An operator requests a leadership transfer to server `to`. No answer is expected. */
  readonly transfer: { readonly type: 'transfer'; readonly to: PeerId };
  /**
   * The disk rejected write `token`. It holds exactly what was issued before that write. The
   * rejected write and all that this incarnation has issued since are discarded, and messages that
   * waited for them are lost. New writes apply on top of that state.
   *
   * Do not send a message that requires a rejected write: it would be sent at once.
   */
  readonly writeFailed: {
    readonly type: 'writeFailed';
    readonly token: WriteToken;
    readonly reason: DiskError;
  };
  /**
   * The connection to server `to` broke, and `message` may not have arrived. The peer gets this
   * input, in send order, for each message that was in flight and for the last one before them,
   * which did arrive. It occurs only with the `connections` transport (`NetworkConfig.transport`).
   */
  readonly sendFailed: {
    readonly type: 'sendFailed';
    readonly to: PeerId;
    readonly message: M;
  };
}

/** A request from a client or an operator, other than a proposal. */
export type PeerRequest = OptionalInputs<PeerMessage>['read' | 'reconfigure' | 'transfer'];

/** The reasons for which a disk rejects a write. */
export const DISK_ERRORS = ['full', 'io-error'] as const;
export type DiskError = (typeof DISK_ERRORS)[number];

/** The names that `Peer.inputs` accepts. */
export const OPTIONAL_INPUTS = [
  'read',
  'reconfigure',
  'transfer',
  'writeFailed',
  'sendFailed',
] as const satisfies readonly (keyof OptionalInputs<PeerMessage>)[];
export type OptionalInput = (typeof OPTIONAL_INPUTS)[number];

/**
 * An input of a peer that declares the optional inputs `I`. Undeclared inputs are not in the union,
 * so a `switch` over `input.type` is exhaustive without them.
 */
export type Input<M extends PeerMessage = PeerMessage, I extends OptionalInput = never> =
  | CommonInput<M>
  | OptionalInputs<M>[I];

/** An input of any peer, including all optional inputs. */
export type AnyInput<M extends PeerMessage = PeerMessage> = Input<M, OptionalInput>;
