/**
 * The causal past and future of an event (Lamport, CACM 1978): see happens-before.ts for what it says and what
 * it does not. What the world does by itself (a fault that strikes several servers, a pause that ends) belongs to nobody's
 * past; what it does to one server happens there.
 */
import type { PeerId } from '../contract/peer.ts';
import { argumentsOf } from '../lib/arguments.ts';

/** What is read of a recording. */
export interface CausalRun {
  readonly events: readonly { readonly node: PeerId; readonly message: number }[];
  readonly messages: readonly { readonly sentIn: number }[];
  /** Number of servers. */
  readonly size: number;
}

/** The event that sent what arrived in event `number`; -1: nothing did, or it left as the run began. */
export function causeOf({ events, messages }: Omit<CausalRun, 'size'>, number: number): number {
  const message = events[number]?.message ?? -1;
  return message < 0 ? -1 : messages[message]!.sentIn;
}

/**
 * The causal past of what happened (Lamport, CACM 1978): what could have had a part in it. One thing happened before
 * another if it came first at the same server (its crashes, writes and clients' requests included), or was the sending of
 * the message whose arrival the other is, or if a chain of such steps leads from one to the other.
 *
 * Since all that happens at one server is in order, a past is told by one number a server: how much of what happened
 * there belongs to it (vector clocks; Fidge 1988, Mattern 1989).
 *
 * What it says: what a server does follows from its causal past alone. A run of nothing but the past of some steps takes
 * those steps just the same (it is a consistent cut). What it does not say: that everything in the past was needed (see
 * necessity.ts), nor that what lies outside had no part in a *violation*. A property of the whole cluster compares what
 * several servers did, and one server's deed is often outside the other's past: two leaders of a term need never have
 * heard of one another. So ask for the past of everything that the violation speaks of (see witnesses.ts).
 */

/** What is read of a step: one decision and what followed at once, all at one server. */
export interface CausalStep {
  readonly node: PeerId;
  /** The step that sent the message which arrives here, from 0; -1: none does, or it was sent before the first step. */
  readonly cause: number;
}

export interface Cone {
  /** By step: whether it is in the past. */
  readonly inside: readonly boolean[];
  /** The steps that are not, from 0, ascending. */
  readonly outside: readonly number[];
  /** Which part of all steps that is, 0..1; 0 if there are none. */
  readonly outsideShare: number;
}

/**
 * The vector clocks of all steps, made in O(steps * servers) and kept in one array: runs may be long, and the page of the
 * explorer asks as well.
 */
export class Clocks {
  private readonly clocks: Uint32Array;
  private readonly nodes: ArrayLike<number>;
  private readonly width: number;

  /** By step: where it was and what caused it, see {@link CausalStep}. `servers`: the highest server id. */
  constructor(nodes: ArrayLike<number>, causes: ArrayLike<number>, servers: number) {
    const width = servers + 1;
    this.width = width;
    this.nodes = nodes;
    this.clocks = new Uint32Array(nodes.length * width);
    const newest = new Int32Array(width).fill(-1);
    for (let step = 0; step < nodes.length; step++) {
      const node = nodes[step]!;
      const clock = this.of(step);
      const last = newest[node]!;
      if (last >= 0) clock.set(this.of(last));
      const cause = causes[step]!;
      if (cause >= 0) merge(clock, this.of(cause));
      clock[node]!++;
      newest[node] = step;
    }
  }

  /** Slot p: how many of the first steps at server p are in the past of `step`, itself included. */
  of(step: number): Uint32Array {
    return this.clocks.subarray(step * this.width, (step + 1) * this.width);
  }

  /** Whether step `early` happened before step `late`, or is that step. */
  isBefore(early: number, late: number): boolean {
    const { clocks, nodes, width } = this;
    const node = nodes[early]!;
    return clocks[late * width + node]! >= clocks[early * width + node]!;
  }

  /** The union of the pasts of `roots` (steps, from 0), the roots themselves included. */
  coneOf(roots: readonly number[]): Cone {
    const reach = new Uint32Array(this.width);
    for (const root of roots) merge(reach, this.of(root));
    const inside = Array.from(this.nodes, (node, step) => reach[node]! >= this.of(step)[node]!);
    const outside = inside.flatMap((is, step) => (is ? [] : [step]));
    return { inside, outside, outsideShare: outside.length / Math.max(1, inside.length) };
  }
}

/** The same of steps as a list. */
export function clocksOf(steps: readonly CausalStep[], servers: number): Clocks {
  return new Clocks(
    steps.map(({ node }) => node),
    steps.map(({ cause }) => cause),
    servers,
  );
}

function merge(into: Uint32Array, other: Uint32Array): void {
  for (let i = 0; i < into.length; i++) if (other[i]! > into[i]!) into[i] = other[i]!;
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
