/**
 * Crashes a server at given points of a run and checks the outcome. Each pair of a point and a
 * continuation is a separate run that starts from a checkpoint before the crash.
 */
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import type { Peer, PeerId, PeerMessage } from '../../contract/peer.ts';
import type { Checkpoint } from '../../sim/engine/checkpoint.ts';
import { decisionNode, type Decision } from '../../sim/schedule/decision.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { CheckCounter } from '../../sim/check-counter.ts';
import { addCheckCounts, type CheckCounts } from '../../sim/check/invariants/catalogue.ts';
import { livenessAfterHeal } from '../../sim/check/liveness/liveness.ts';
import { withTripwires } from '../../sim/peer/purity-guard.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import { hasRecovered } from '../shrink/early-cut.ts';
import {
  continuationsFor,
  weakestMajority,
  type Continuation,
  type Takeover,
} from './continuation.ts';
import { crashAt, type CrashPoint } from './find.ts';
import { Driver } from './driver.ts';
import { decisionsRun } from './position.ts';

/** The maximum number of original decisions replayed after a crash. Later ones are unrelated. */
const MAX_REPLAYED_DECISIONS = 500;
/** The number of events between checks for recovery. */
const RECOVERY_CHECK_INTERVAL = 32;

/** A crash that leads to a violation. Serializable as JSON. */
export interface CrashFinding {
  readonly point: CrashPoint;
  readonly continuation: Continuation;
  readonly violation: Violation;
  /**
   * Whether the violation occurred before the crash, because other servers had answered at once.
   */
  readonly beforeCrash: boolean;
  /** The whole run, as applicable decisions. */
  readonly schedule: Schedule;
}

/** The outcome of one point. */
export interface CrashOutcome {
  readonly runs: number;
  /** Events executed, including those before the crash that no other run shared. */
  readonly events: number;
  readonly findings: readonly CrashFinding[];
  /** Runs that a limit ended early. */
  readonly limits: number;
  /** Explains the first violation that was withheld. Such runs are no part of `limits`. */
  readonly withheld?: string | undefined;
}

/** A checkpoint taken after `position` of the original decisions. */
interface Place {
  readonly position: number;
  readonly world: Checkpoint;
}

export class CrashTrials<S, M extends PeerMessage> {
  private readonly base: Schedule;
  private readonly given: readonly Decision[];
  private readonly continuations: readonly Continuation[];
  private readonly simulation: Simulation<S, M>;
  private readonly driver: Driver<S, M>;
  /**
   * The decisions that the simulation runs on. It reads them as it goes, so more can be appended.
   */
  private readonly script: Decision[] = [];
  private readonly start: Place;
  private here: Place;
  private readonly checks = new CheckCounter();
  /** The runs that were ended because they had recovered, before their own liveness check. */
  private recoveries = 0;
  /** Whether the inserted crash has happened in the current run. */
  private hasCrashed = false;
  /** For each server, the positions of the decisions that changed its term or its log. */
  private readonly logChanges: readonly (readonly number[])[];
  /** For each server, the latest checkpoint from which it was held back. */
  private readonly heldBack = new Map<PeerId, Place>();

  /**
   * `base` must consist of applicable decisions and have a heal phase (see base.ts). Each crash is
   * tried with every one of `continuations`.
   */
  constructor(
    peer: Peer<S, M>,
    base: Schedule,
    continuations = continuationsFor(base.config.peers),
  ) {
    const { script } = this;
    this.base = base;
    this.given = base.decisions ?? [];
    this.continuations = continuations;
    this.simulation = simulate<S, M>({ peer, ...base, decisions: script });
    this.driver = new Driver(this.simulation, script);
    this.start = { position: 0, world: this.simulation.save() };
    this.here = this.start;
    this.logChanges = this.findLogChanges();
  }

  /** Tries one point. This is fastest when points are tried in order of position. */
  try(point: CrashPoint): CrashOutcome {
    let outcome: CrashOutcome = { runs: 0, events: 0, findings: [], limits: 0 };
    // Install the tripwires once for all continuations: it costs more than a dozen events.
    withTripwires(() => {
      this.here = this.placeAt(point.position, this.here);
      for (const continuation of this.continuations) {
        outcome = this.withRun(outcome, point, continuation);
      }
    });
    return outcome;
  }

  /** How often each check was evaluated, over all runs so far. */
  checkCounts(): CheckCounts {
    const { config, checker } = this.simulation;
    const { name } = livenessAfterHeal;
    const isDisabled =
      config.without?.includes(name) || checker.unwatched.some((each) => each.name === name);
    const evaluations = isDisabled ? {} : { [name]: this.recoveries };
    return addCheckCounts(this.checks.counts(), { evaluations, lacks: [] });
  }

  private withRun(
    before: CrashOutcome,
    point: CrashPoint,
    continuation: Continuation,
  ): CrashOutcome {
    const from = this.begin(point, continuation);
    if (from === null || !this.crash(point, continuation)) return before;
    const rest = this.given.slice(point.position, point.position + MAX_REPLAYED_DECISIONS);
    for (const decision of rest) this.driver.offer(decision);
    if (this.recover()) this.recoveries++;
    this.checks.add(this.simulation);
    const { violation, limit, position } = this.simulation;
    const findings =
      violation === null
        ? before.findings
        : [...before.findings, this.found(point, continuation, violation)];
    const isWithheld = limit?.code === 'inferred-log';
    return {
      runs: before.runs + 1,
      events: before.events + position - from,
      findings,
      limits: before.limits + (limit === null || isWithheld ? 0 : 1),
      withheld: before.withheld ?? (isWithheld ? limit.message : undefined),
    };
  }

  /**
   * Advances to the crash. Returns the position at which this run diverges from the original, or
   * null if the continuation is impossible.
   */
  private begin({ position, node }: CrashPoint, continuation: Continuation): number | null {
    if (continuation.kind !== 'takeover' || !continuation.behind) {
      this.returnTo(this.here);
      return position;
    }
    const { by } = continuation;
    const from = this.logChanges[by]!.findLast((each) => each < position);
    if (by === node || from === undefined) return null;
    const place = this.placeAt(from, this.heldBack.get(by) ?? this.start);
    this.heldBack.set(by, place);
    this.returnTo(place);
    for (let i = from; i < position; i++) {
      const decision = this.given[i]!;
      if (decisionNode(decision) !== by) this.driver.offer(decision);
    }
    return from;
  }

  /** Executes the crash and the start of its continuation. Returns false if that is impossible. */
  private crash(point: CrashPoint, continuation: Continuation): boolean {
    const { driver, simulation } = this;
    const { node } = point;
    const takeover = continuation.kind === 'takeover' ? continuation : null;
    this.hasCrashed = false;
    if (takeover !== null) driver.exchangeLastMessages(node);
    if (simulation.ended) return true;
    if (!driver.offer(crashAt(point))) return false;
    this.hasCrashed = true;
    if (continuation.kind === 'down') return true;
    driver.offer({ do: 'restart', node });
    return takeover === null || this.takeOver(node, takeover);
  }

  private takeOver(node: PeerId, { by }: Takeover): boolean {
    const party = weakestMajority(this.simulation, node, by);
    if (party.length === 0) return false;
    this.driver.takeOver(by, party);
    return true;
  }

  /** Runs to the end, or returns true as soon as the cluster has recovered from the crash. */
  private recover(): boolean {
    const { simulation } = this;
    while (!simulation.ended) {
      simulation.runTo(simulation.position + RECOVERY_CHECK_INTERVAL);
      if (hasRecovered(simulation)) return simulation.liveness === null;
    }
    return false;
  }

  /** Returns a checkpoint at `position`, starting from `known` unless that is later. */
  private placeAt(position: number, known: Place): Place {
    if (position === known.position) return known;
    this.returnTo(position < known.position ? this.start : known);
    for (let i = decisionsRun(this.simulation); i < position; i++)
      this.driver.offer(this.given[i]!);
    return { position, world: this.simulation.save() };
  }

  private returnTo({ position, world }: Place): void {
    this.simulation.restore(world);
    this.script.length = 0;
    for (let i = 0; i < position; i++) this.script.push(this.given[i]!);
  }

  private findLogChanges(): number[][] {
    const { simulation, given } = this;
    const learnt: number[][] = simulation.nodes.map(() => []);
    withTripwires(() => {
      given.forEach((decision, i) => {
        const id = decisionNode(decision);
        const before = simulation.nodes[id]!.view;
        this.driver.offer(decision);
        const { term, log } = simulation.nodes[id]!.view;
        const same = term === before.term && log.lastIndex === before.log.lastIndex;
        if (!same || log.lastTerm !== before.log.lastTerm) learnt[id]!.push(i);
      });
    });
    return learnt;
  }

  private found(point: CrashPoint, continuation: Continuation, violation: Violation): CrashFinding {
    const { simulation, base } = this;
    const { applied } = decisionsOf(simulation)!;
    const heals = violation.kind === 'liveness' || simulation.healed;
    const schedule = withDecisions(base, applied, heals);
    return { point, continuation, violation, beforeCrash: !this.hasCrashed, schedule };
  }
}
