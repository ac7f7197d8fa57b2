/** Runs candidate schedules and checks whether they still fail in the same way. */
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import { identityOf } from '../../record/cause/identity.ts';
import { symptomOf } from '../../sim/check/signature.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import type { Lineage } from '../../sim/scheduler/decisions/message-pool.ts';
import { simulate } from '../../sim/simulate.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import { enact } from './enactment.ts';
import type { Goal } from './outline.ts';
import { Punctuality } from './punctuality.ts';
import { probeFor, type Probe } from './recovery-probe.ts';

/** A schedule of decisions that fails. */
export interface Failing {
  readonly schedule: Schedule;
  /**
   * The schedule's decisions, all applicable. The last one, or the heal phase after it, causes the
   * violation.
   */
  readonly decisions: readonly Decision[];
  readonly lineage: Lineage;
  readonly violation: Violation;
  /**
   * Decisions that would deliver the messages that were sent but never delivered, with their
   * origins.
   */
  readonly spare: Lineage;
  /** The number of events executed, including those that follow immediately from a decision. */
  readonly events: number;
}

/** Decisions derived from a failing run, possibly with a simpler configuration. */
export interface Candidate {
  /** Where the decisions come from. */
  readonly base: Failing;
  readonly decisions: readonly Decision[];
  /** Default: the lineage of `base`. */
  readonly lineage?: Lineage;
  readonly config?: SimulationConfig;
  /** See `SimulationOptions.replacesLost`. */
  readonly replacesLost?: boolean;
  /** If present, the decisions are those that enact these goals. */
  readonly goals?: readonly Goal[];
}

/** Runs candidates of one failure with one peer. */
export class Trials<S, M extends PeerMessage> {
  runs = 0;
  /** The number of events in all runs so far. */
  events = 0;
  /** Whether a heal phase may be cut short, so that a result needs {@link verify}. */
  guesses = false;
  private readonly peer: Peer<S, M>;
  private readonly heals: boolean;
  private readonly symptom: string;
  /** Null unless the heal phase of a candidate may be cut short. */
  private readonly probe: Probe | null;
  private identity: string | undefined;
  /** The schedule that is being shrunk. */
  private original: Schedule | null = null;
  /** For each cluster size, whether the liveness failure occurs without any decisions. */
  private readonly failsUnprovokedBySize = new Map<number, boolean>();

  /** `violation` is the one to reproduce. */
  constructor(peer: Peer<S, M>, violation: Violation) {
    this.peer = peer;
    this.heals = violation.kind === 'liveness';
    this.symptom = symptomOf(violation);
    this.probe = probeFor(violation);
  }

  /** Runs the original schedule. Returns null if it passes or fails in another way. */
  first(schedule: Schedule): Failing | null {
    this.original = schedule;
    return this.attempt(schedule, undefined);
  }

  /**
   * Runs a result to its end. Returns null unless it has the identity of `first`: the same diagnosis
   * as well as the same symptom. That costs several runs, so candidates are not held to it.
   */
  verify(found: Failing, first: Failing): Failing | null {
    const whole =
      this.probe !== null ? this.attempt(found.schedule, found.lineage, false, false) : found;
    if (whole === null) return null;
    this.identity ??= this.identityOf(first);
    // The original may be too long to diagnose.
    return this.identity === this.symptom || this.identityOf(whole) === this.identity
      ? whole
      : null;
  }

  private identityOf(failing: Failing): string {
    this.events += failing.events;
    return identityOf(this.peer, failing.schedule, failing);
  }

  /** Whether the peer may be run with the candidate's number of servers. */
  allows({ config }: Candidate): boolean {
    const { clusterSizes } = this.peer;
    if (config === undefined || clusterSizes === undefined) return true;
    return config.peers === this.original?.config.peers || clusterSizes.includes(config.peers);
  }

  /** Runs a candidate. Returns null if it passes or fails in another way. */
  run({ base, decisions, lineage, config, replacesLost, goals }: Candidate): Failing | null {
    const world = config === undefined ? base.schedule : { ...base.schedule, config };
    const enacted = goals && enact(this.peer, world, goals);
    this.events += enacted?.events ?? 0;
    // Only the heal phase, which an enactment omits, can bring a liveness failure.
    if (enacted?.violation === null && !this.heals) {
      this.runs++;
      return null;
    }
    const schedule = withDecisions(world, enacted?.decisions ?? decisions, this.heals);
    const failing = this.attempt(schedule, lineage ?? base.lineage, replacesLost);
    return failing !== null && this.failsOnlyBySize(failing.schedule) ? null : failing;
  }

  /**
   * Whether a smaller cluster fails to recover only because of its size, which is a different bug.
   * For example, a Raft that waits for a second server commits nothing without one.
   */
  private failsOnlyBySize(schedule: Schedule): boolean {
    const { original } = this;
    if (!this.heals || original === null) return false;
    if (schedule.config.peers === original.config.peers) return false;
    return this.failsUnprovoked(schedule) && !this.failsUnprovoked(original);
  }

  private failsUnprovoked(schedule: Schedule): boolean {
    const { peers } = schedule.config;
    const known = this.failsUnprovokedBySize.get(peers);
    if (known !== undefined) return known;
    const fails = this.attempt(withDecisions(schedule, [], true), undefined) !== null;
    this.failsUnprovokedBySize.set(peers, fails);
    return fails;
  }

  private attempt(
    tried: Schedule,
    lineage: Lineage | undefined,
    replacesLost?: boolean,
    guesses = this.guesses,
  ): Failing | null {
    this.runs++;
    const { peer } = this;
    const readsClock = peer.needs?.includes('clock') === true;
    // The local search may leave only decisions that it made up, which have no times.
    if (readsClock && tried.decisions!.length > 0 && !tried.decisions!.some((each) => each.atUs)) {
      return null;
    }
    const observer = readsClock ? new Punctuality<M>(peer, tried.config) : undefined;
    const simulation = simulate<S, M>({ peer, ...tried, lineage, replacesLost, observer });
    if (this.probe === null) simulation.run();
    const violation = this.probe !== null ? this.probe(simulation, guesses) : simulation.violation;
    this.events += simulation.position;
    // The original is real, even where its conversion to decisions has moved it by microseconds.
    if (observer?.isBroken === true && tried !== this.original) return null;
    const decided = decisionsOf(simulation);
    if (violation === null || decided === null) return null;
    if (symptomOf(violation) !== this.symptom) return null;
    const { applied } = decided;
    return {
      schedule: withDecisions(tried, applied, this.heals),
      decisions: applied,
      lineage: decided.lineage,
      spare: decided.spare,
      violation,
      events: simulation.position,
    };
  }
}

/** Yields candidates and receives for each the resulting failure, or null if it did not fail. */
export type Offers = Generator<Candidate, void, Failing | null>;

/** A way to simplify a failing schedule. Passes are pure and independent of the peer. */
export interface Pass {
  readonly name: string;
  readonly offer: (start: Failing) => Offers;
}
