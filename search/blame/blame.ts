/**
 * Computes the blame curve: the probability of a failure at each point of its run. Random walks
 * start from points along the run, and the probability is the fraction of them that violate the
 * same invariant. The largest rise marks the decision that made the failure likely.
 *
 * That decision need not be a step in which the code misbehaved. It may be the crash that exposes a
 * faulty recovery.
 */
import { argumentsOf } from '../../lib/arguments.ts';
import { countBelow } from '../../lib/arrays.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { Recording } from '../../record/recording.ts';
import type { Checkpoint } from '../../sim/engine/checkpoint.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import { sequenceOf } from '../../sim/node/clients.ts';
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import type { Takeover } from '../../sim/scheduler/walk/moves.ts';
import { WalkScheduler } from '../../sim/scheduler/walk/walk-scheduler.ts';
import { simulate } from '../../sim/simulate.ts';
import { withNonZeroLatency, withDecisions } from '../../sim/to-decisions.ts';
import { BASE_PLAN } from '../strategies/uniform.ts';

export interface BlameOptions {
  /** The initial number of evenly spaced points, at least 2. Default: 40. */
  readonly positions?: number | undefined;
  /** Walks from each point, at least 1. Default: 50. */
  readonly futures?: number | undefined;
  /** Events per walk. Default: four per server, which is one round of replication. */
  readonly horizon?: number | undefined;
}

export interface BlamePoint {
  /** Events 0 to `position` - 1 of the run have happened. */
  readonly position: number;
  /** How many of the walks from there fail. */
  readonly failing: number;
}

/** A blame curve. It can be serialized as JSON. */
export interface Blame {
  readonly property: string;
  readonly futures: number;
  readonly horizon: number;
  /** Sorted by position. */
  readonly points: readonly BlamePoint[];
  /**
   * The event at which the curve rises most, with the number of failing walks before and after it.
   * Null if the curve never rises.
   */
  readonly jump: { readonly event: number; readonly before: number; readonly after: number } | null;
}

/**
 * The default horizon for liveness failures. The heal phase decides whether a cluster recovers, so
 * the walk only has to make the futures differ.
 */
const BEFORE_HEAL = 2;

/**
 * Computes the blame curve of a failing run, deterministically. Throws RaftSimError E_USAGE if the
 * run has no violation or cannot be continued in another order (it is scripted, or its peer needs a
 * clock), and E_TIMING if the order of its events alone does not reproduce the failure.
 *
 * @example
 * const { jump } = blame(new Recording(peer, schedule)); // { event: 8, before: 3, after: 41 }
 */
export function blame(recording: Recording, options: BlameOptions = {}): Blame {
  argumentsOf('blame')
    .recording('recording', recording)
    .known(options, ['positions', 'futures', 'horizon']);
  const run = onDecisions(recording);
  const { property, kind } = run.violation!;
  const {
    positions = 40,
    futures = 50,
    horizon = kind === 'liveness' ? BEFORE_HEAL : 4 * run.size,
  } = options;
  const walks = new Futures(run, horizon);
  const failing = new Map<number, number>();
  const measure = (taken: number): void => {
    if (!failing.has(taken)) failing.set(taken, walks.failing(taken, futures));
  };
  const { length } = run.schedule.decisions!;
  for (let i = 0; i < positions; i++) measure(Math.round((i * length) / (positions - 1)));
  // Half of one rise may be smaller than another rise, so compare all after each bisection.
  let rise = steepest(failing);
  for (; rise !== null && rise.to - rise.from > 1; rise = steepest(failing)) {
    measure((rise.from + rise.to) >> 1);
  }
  const points = [...failing]
    .sort(([a], [b]) => a - b)
    .map(([taken, count]) => ({ position: recording.positionAfter(taken), failing: count }));
  const jump = rise && {
    event: recording.positionAfter(rise.to) - 1,
    before: failing.get(rise.from)!,
    after: failing.get(rise.to)!,
  };
  return { property, futures, horizon, points, jump };
}

/** Returns the adjacent points between which the count rises most. The first wins a tie. */
function steepest(failing: ReadonlyMap<number, number>): { from: number; to: number } | null {
  const taken = [...failing.keys()].sort((a, b) => a - b);
  const rises = taken.slice(1).map((to, i) => failing.get(to)! - failing.get(taken[i]!)!);
  const most = Math.max(0, ...rises);
  const at = rises.indexOf(most);
  return most === 0 ? null : { from: taken[at]!, to: taken[at + 1]! };
}

function onDecisions(recording: Recording): Recording {
  const { peer, schedule, violation } = recording;
  const source = 'blame';
  if (violation === null) {
    const found = 'a run that violates no property';
    throw new RaftSimError('E_USAGE', { source, found, expected: 'one that does' });
  }
  // Throws if no other order of events can be tried.
  recording.worldAt(0);
  const heals = violation.kind === 'liveness';
  const decisions = recording.decisions.slice(0, heals ? recording.decidedBeforeHeal : undefined);
  const decided = withDecisions(
    { ...schedule, config: withNonZeroLatency(schedule.config) },
    decisions,
    heals,
  );
  const run = new Recording(peer, decided, { strict: false });
  if (run.violation?.property === violation.property) return run;
  throw new RaftSimError('E_TIMING', {
    source,
    found: run.violation === null ? 'no violation' : `a violation of ${run.violation.property}`,
    expected: `a violation of ${violation.property} when the run is repeated as an order of events`,
    hint: 'Shrink the run first, and blame the file that this writes.',
  });
}

/** A message that never arrives counts as lost once this many others have been sent after it. */
const LOST_AFTER_MESSAGES = 16;

/** Runs random walks that take over a failing run at one of its decisions. */
class Futures {
  private readonly run: Recording;
  private readonly simulation: Simulation;
  private readonly horizon: number;
  /** Checkpoints of the original run, keyed by the number of decisions taken. */
  private readonly saved = new Map<number, Checkpoint>();
  private readonly offered: number;

  /**
   * `run` must be a failing run of decisions. Each walk chooses `horizon` events, followed by a
   * heal phase if the run has one.
   */
  constructor(run: Recording, horizon: number) {
    this.run = run;
    this.horizon = horizon;
    this.simulation = simulate({ peer: run.peer, ...run.schedule });
    this.saved.set(0, this.simulation.save());
    // Sessions ignore a command with an older number.
    this.offered = run.schedule.decisions!.reduce(
      (most, each) =>
        each.do === 'propose' && typeof each.command === 'number'
          ? Math.max(most, sequenceOf(each.command))
          : most,
      0,
    );
  }

  /**
   * Starts `count` walks after `taken` decisions, and returns how many violate the same invariant
   * as the run.
   */
  failing(taken: number, count: number): number {
    const { simulation, horizon } = this;
    const checkpoint = this.goTo(taken);
    const messages = this.messages();
    const plan = { events: horizon, writesAtOnce: false, appliesAtOnce: false, walker: BASE_PLAN };
    // Create all walks before running any, because their constructors read the simulated time.
    const walks = Array.from({ length: count }, (_, variant) => {
      const offered = this.offered + 4 * variant;
      return new WalkScheduler(simulation, plan, { ...messages, variant, offered });
    });
    return walks.filter((queue) => {
      simulation.restore({ ...checkpoint, queue });
      simulation.run();
      return simulation.violation?.property === this.run.violation!.property;
    }).length;
  }

  private goTo(taken: number): Checkpoint {
    const { simulation, saved } = this;
    simulation.restore(saved.get(Math.max(...[...saved.keys()].filter((each) => each <= taken)))!);
    while (!simulation.ended && decisionsOf(simulation)!.applied.length < taken) {
      simulation.runTo(simulation.position + 1);
    }
    const checkpoint = simulation.save();
    saved.set(taken, checkpoint);
    return checkpoint;
  }

  /**
   * Selects the messages that a walk inherits: recent ones, and those that arrive later in the run.
   * A run of decisions never discards a message.
   */
  private messages(): Pick<Takeover, 'pending' | 'arrived'> {
    const { queue, position, network } = this.simulation;
    const all = queue.messages().toSorted((a, b) => a.event.ordinal - b.event.ordinal);
    if (network.connections !== null) {
      const pending = all.filter(({ again }) => !again).map(({ event }) => event);
      return { pending: [...queue.pending(), ...pending], arrived: [] };
    }
    const alive = all.filter(({ event }, place) => {
      const { arrivals } = this.run.messages[event.ordinal]!;
      return (
        place >= all.length - LOST_AFTER_MESSAGES ||
        countBelow(arrivals, position) < arrivals.length
      );
    });
    return {
      pending: alive.filter(({ again }) => !again).map(({ event }) => event),
      arrived: alive.filter(({ again }) => again).map(({ event }) => event),
    };
  }
}
