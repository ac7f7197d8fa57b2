/**
 * The interface of a realm, a separate JavaScript environment for one server with its own globals,
 * promises and timers, and the JSON messages that cross its boundary.
 */
import type { PeerId, RequestId } from '../../contract/index.ts';
import type { Json, Shown } from './runtime.ts';

/** The bundle of the guest and inside.ts. */
export interface GuestScript {
  /** Its name in stack traces. */
  readonly path: string;
  readonly text: string;
}

export interface Realm {
  /** Handles one input, and all immediate callbacks that follow from it. */
  ask(ask: GuestInput): TurnResult;
  /** Returns a copy of the guest's Raft state for display, or undefined if it cannot be found. */
  copyState?(): unknown;
}

/** Creates realms for one guest. `word` supplies random numbers from 0 to 2^32 - 1. */
export interface Realms {
  /** Creates the realm of a starting server. */
  readonly create: (word: () => number) => Realm;
  /** Absent if the engine cannot copy a realm. */
  readonly images?: {
    readonly save: (realm: Realm) => unknown;
    readonly restore: (word: () => number, image: unknown) => Realm;
  };
}

/** More event loop turns than this in one step count as an endless loop. */
const MAX_TURNS = 10_000;

/**
 * Passes one input to the guest, then runs its `setImmediate` callbacks turn by turn. `runTurn`
 * handles one input, runs the promise jobs and returns the output.
 */
export function askInTurns(runTurn: (ask: GuestInput) => TurnResult, ask: GuestInput): TurnResult {
  let taken = runTurn(ask);
  if (!taken.more) return taken;
  const answers: GuestOutput[] = [...taken.answers];
  for (let turn = 1; turn < MAX_TURNS; turn++) {
    taken = runTurn({ soon: true });
    answers.push(...taken.answers);
    if (!taken.more) return { ...taken, answers };
  }
  throw new Error(`setImmediate was called ${MAX_TURNS} times in one step`);
}

export interface Start {
  readonly id: PeerId;
  readonly peers: readonly PeerId[];
  readonly disk: Readonly<Record<string, Json>>;
}

/** An input to the guest. */
export type GuestInput =
  | { readonly start: Start }
  | { readonly from: PeerId; readonly message: Json }
  | { readonly propose: Json; readonly id: RequestId }
  | { readonly timer: number }
  /** All writes up to this number are durable. */
  | { readonly durable: number }
  /** Runs the pending `setImmediate` callbacks. */
  | { readonly soon: true };

/** An output of the guest. */
export type GuestOutput =
  | { readonly to: PeerId; readonly message: Json }
  | { readonly store: string; readonly value: Json }
  | { readonly apply: number; readonly command: Json }
  /** (Re)starts a timer, or stops it (null). */
  | { readonly timer: number; readonly ms: number | null }
  | { readonly refuses: RequestId }
  /** The guest threw, or left a rejection unhandled. */
  | {
      readonly failed: { readonly name: string; readonly message: string; readonly stack: string };
    };

export interface TurnResult {
  readonly answers: readonly GuestOutput[];
  readonly more: boolean;
  /** Null if the guest has not started. */
  readonly shown: Shown | null;
}
