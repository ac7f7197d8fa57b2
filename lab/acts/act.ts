/**
 * The externally visible actions of lab-style servers, in order. Their code also runs between the
 * events of a simulation, so those events do not show everything. Traces print these actions, and
 * the lab's invariants check them.
 */
import type { PeerId, SourceNote } from '../../contract/peer.ts';
import type { SendOutcome } from '../../sim/network/network.ts';
import type { ApplyMsg, LabCommand, StartResult } from '../api/api.ts';

/** A call between two servers, which may be the same one. */
export interface Call {
  /** Its 0-based number in the run. */
  readonly call: number;
  readonly from: PeerId;
  readonly to: PeerId;
  readonly method: string;
  /** A copy of the caller's arguments. */
  readonly args: unknown;
}

export type LabEvent =
  /** `make` is about to build the server. */
  | { readonly kind: 'start'; readonly server: PeerId }
  | { readonly kind: 'kill'; readonly server: PeerId }
  /** The test calls `start` with a command. */
  | { readonly kind: 'offer'; readonly server: PeerId; readonly command: LabCommand }
  /** That `start` call returns. */
  | { readonly kind: 'answer'; readonly server: PeerId; readonly result: StartResult }
  /** A call is sent. */
  | ({ readonly kind: 'call'; readonly server: PeerId } & Call)
  /** A call or its reply is lost. */
  | {
      readonly kind: 'lose';
      readonly server: PeerId;
      readonly call: number;
      readonly part: 'call' | 'reply';
      readonly fate: SendOutcome;
    }
  /** A call reaches the other server, whose handler begins. */
  | ({ readonly kind: 'handle'; readonly server: PeerId } & Call)
  /** The handler has returned. */
  | ({ readonly kind: 'return'; readonly server: PeerId; readonly reply: unknown } & Call)
  /** The caller resumes. `reply` is null if the call failed. */
  | ({ readonly kind: 'resume'; readonly server: PeerId; readonly reply: unknown } & Call)
  /** The persister stores Raft state, and a snapshot unless that is null. */
  | {
      readonly kind: 'store';
      readonly server: PeerId;
      readonly state: Uint8Array;
      readonly snapshot: Uint8Array | null;
    }
  /**
   * The service takes a message from the `applyCh`. `isOwn` marks a custom service, whose switch to
   * a snapshot cannot be observed.
   */
  | {
      readonly kind: 'apply';
      readonly server: PeerId;
      readonly message: ApplyMsg;
      readonly isOwn: boolean;
    }
  /** The service switches to a snapshot, because `condInstallSnapshot` returned true. */
  | { readonly kind: 'install'; readonly server: PeerId; readonly index: number }
  /** The service calls `snapshot(index, data)`. */
  | {
      readonly kind: 'capture';
      readonly server: PeerId;
      readonly index: number;
      readonly bytes: number;
    }
  /** A Go server prints a line. */
  | { readonly kind: 'print'; readonly server: PeerId; readonly text: string }
  /** The fields of a Go server after it has run. Only recordings get this. */
  | { readonly kind: 'fields'; readonly server: PeerId; readonly fields: unknown }
  /** The lines of a server that have just acted. Only recordings get this. */
  | { readonly kind: 'sources'; readonly server: PeerId; readonly notes: readonly SourceNote[] };

export type LabEventListener = (act: LabEvent) => void;

/** A handler that has not returned when the run ends. */
export interface OpenCall {
  /** The server that runs the handler. */
  readonly server: PeerId;
  readonly from: PeerId;
  readonly method: string;
  /** How long it has been running. */
  readonly forMs: number;
}
