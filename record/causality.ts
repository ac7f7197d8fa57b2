/**
 * The causal past and future of an event (Lamport, CACM 1978): see happens-before.ts for what it says and what
 * it does not. What the world does by itself (a fault that strikes several servers, a pause that ends) belongs to nobody's
 * past; what it does to one server happens there.
 */
import type { PeerId } from '../contract/peer.ts';
import { Clocks } from './happens-before.ts';
import { argumentsOf } from '../lib/arguments.ts';

/** What is read of a recording. */
export interface CausalRun {
  readonly events: readonly { readonly node: PeerId; readonly message: number }[];
  readonly messages: readonly { readonly sentIn: number }[];
  /** Number of servers. */
  readonly size: number;
}

export class Causality extends Clocks {
  private readonly causes: readonly number[];

  constructor(run: CausalRun) {
    argumentsOf('Causality').object('run', run, 'events');
    const causes = run.events.map((_, event) => causeOf(run, event));
    super(
      run.events.map(({ node }) => node),
      causes,
      run.size,
    );
    this.causes = causes;
  }

  /** @deprecated Use `of`. */
  clockOf(event: number): Uint32Array {
    return this.of(event);
  }

  /** The event that sent what arrived in `event`; -1: nothing did, or it left as the run began. */
  causeOf(event: number): number {
    return this.causes[event]!;
  }

  /** The events that could have had a part in `event`, itself included, ascending. */
  pastOf(event: number): number[] {
    return [...this.causes.keys()].filter((early) => early <= event && this.isBefore(early, event));
  }

  /** The events that `event` could have had a part in, itself included, ascending. */
  futureOf(event: number): number[] {
    return [...this.causes.keys()].filter((late) => late >= event && this.isBefore(event, late));
  }
}

/** The event that sent what arrived in event `number`; -1: nothing did, or it left as the run began. */
export function causeOf({ events, messages }: Omit<CausalRun, 'size'>, number: number): number {
  const message = events[number]?.message ?? -1;
  return message < 0 ? -1 : messages[message]!.sentIn;
}
