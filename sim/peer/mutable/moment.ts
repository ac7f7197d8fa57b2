/** A moment in the life of a server whose peer changes its state in place: all that it takes to bring the state back. */
import type { AnyInput, Durable, PeerConfig, PeerMessage } from '../../../contract/index.ts';
import type { Supplied } from '../../random/supplied.ts';

/** How a server started. `incarnation` counts its starts. */
export interface Start {
  readonly durable: Durable;
  readonly incarnation: number | undefined;
}

export class Moment<M extends PeerMessage> {
  readonly config: PeerConfig;
  /** What led here: the server's start, or an input in the moment before. */
  readonly cause: Start | AnyInput<M>;
  readonly supplied: Supplied;
  // Private, since what was saved of a run and when makes no difference to the run.
  readonly #steps: number;
  #before: Moment<M> | null;
  #saved: { readonly state: unknown } | null = null;

  /** `before` is null for a start, and for a peer that cannot be brought back. */
  constructor(
    config: PeerConfig,
    cause: Start | AnyInput<M>,
    supplied: Supplied,
    before: Moment<M> | null,
  ) {
    this.config = config;
    this.cause = cause;
    this.supplied = supplied;
    this.#before = before;
    this.#steps = before === null ? 0 : before.#saved === null ? before.#steps + 1 : 1;
  }

  /** How many inputs bring the state back, if it is not saved itself. */
  get steps(): number {
    return this.#steps;
  }

  get before(): Moment<M> | null {
    return this.#before;
  }

  get saved(): { readonly state: unknown } | null {
    return this.#saved;
  }

  /** Keeps the state itself. Nobody needs what came before in order to return here. */
  save(state: unknown): void {
    this.#saved = { state };
    this.#before = null;
  }
}
