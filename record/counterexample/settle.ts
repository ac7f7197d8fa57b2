/**
 * Normalises a schedule to a list of decisions that all apply. These decisions are the steps of its
 * counterexample.
 */
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { withDecisions, toDecisions } from '../../sim/to-decisions.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import type { Recording } from '../recording.ts';

export interface NormalisedRun {
  /** The run as a schedule of decisions, with messages named as they are in that run. */
  readonly schedule: Schedule;
  /**
   * The decisions of `schedule`. The last one causes the violation, unless it is a liveness
   * violation.
   */
  readonly decisions: readonly Decision[];
  /** Whether a heal phase follows the decisions. */
  readonly heals: boolean;
  readonly violation: Violation | null;
}

/**
 * Runs `schedule` once or twice and returns it as decisions, without those that were skipped or
 * came after the violation. Idempotent.
 */
export function normalise<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  schedule: Schedule,
): NormalisedRun {
  if (schedule.decisions === undefined)
    return normalise(peer, toDecisions(peer, schedule).schedule);
  const simulation = simulate<S, M>({ peer, ...schedule });
  simulation.run();
  const { violation } = simulation;
  // A safety violation in the heal phase needs steps, so that phase is converted to decisions too.
  if (simulation.healed && violation !== null && violation.kind !== 'liveness') {
    return normalise(peer, toDecisions(peer, schedule).schedule);
  }
  const decisions = decisionsOf(simulation)!.applied.slice();
  const { healAtUs, durationUs } = schedule.config;
  const heals = healAtUs < durationUs && (violation === null || violation.kind === 'liveness');
  return { schedule: withDecisions(schedule, decisions, heals), decisions, heals, violation };
}

/** Returns, for each step of the counterexample of `recording`, the number of its first event. */
export function stepEvents(recording: Recording): number[] {
  const { events, schedule, violation, length, healAt } = recording;
  // As in `normalise`, the heal phase has steps only if a safety violation occurs in it.
  const hasHealSteps = healAt < length && violation !== null && violation.kind !== 'liveness';
  const end = hasHealSteps ? length : Math.min(length, healAt);
  if (schedule.decisions === undefined || hasHealSteps) {
    const count = recording.decidedAt(end);
    return Array.from({ length: count }, (_, step) => recording.positionAfter(step + 1) - 1);
  }
  // Each decision has its own instant, which the writes and applies that take no time share.
  return events
    .slice(0, end)
    .filter(({ timeUs }, i) => timeUs > (events[i - 1]?.timeUs ?? 0))
    .map(({ number }) => number);
}
