/** The identity of a failure, which decides whether two failing runs show the same bug. */
import type { Peer } from '../contract/peer.ts';
import { symptomOf } from '../sim/check/signature.ts';
import type { Violation } from '../sim/check/violation.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { conflictOf } from './cause/conflict.ts';
import { Recording } from './recording.ts';

/** A recording holds every state, so longer runs are not diagnosed. */
const MAX_EVENTS = 200_000;

/** How a run failed. */
export interface FailedRun {
  readonly violation: Violation;
  readonly events: number;
}

/**
 * Returns the symptom of a failure, followed by its diagnosis. This repeats and records the run.
 * If that is impossible or gives another violation, returns the symptom alone.
 */
export function identityOf(peer: Peer, schedule: Schedule, run: FailedRun): string {
  const symptom = symptomOf(run.violation);
  if (run.violation.kind === 'contract' || run.events > MAX_EVENTS) return symptom;
  try {
    const recording = new Recording(peer, schedule, { strict: false });
    if (recording.violation === null || symptomOf(recording.violation) !== symptom) return symptom;
    return `${symptom}; ${conflictOf(recording)!.misstep?.rule ?? ''}`;
  } catch {
    return symptom;
  }
}
