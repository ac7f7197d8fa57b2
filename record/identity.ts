/** The identity of a failure, which decides whether two failing runs show the same bug. */
import type { Peer } from '../contract/peer.ts';
import { symptomOf } from '../sim/check/signature.ts';
import type { Violation } from '../sim/check/violation.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { conflictOf } from './cause/conflict.ts';
import { findIrregularities } from './cause/irregularities.ts';
import { inputOf, Steps } from './cause/steps.ts';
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
  const { kind, facts, place } = run.violation;
  // A line that throws is one bug, whichever input reached it.
  if (kind === 'contract') {
    return symptomOf({ ...run.violation, facts: place ? { ...facts, during: undefined } : facts });
  }
  const symptom = symptomOf(run.violation);
  if (run.events > MAX_EVENTS) return symptom;
  try {
    const recording = new Recording(peer, schedule, { strict: false });
    if (recording.violation === null || symptomOf(recording.violation) !== symptom) return symptom;
    return `${symptom}; ${diagnosisOf(recording)}`;
  } catch {
    return symptom;
  }
}

/**
 * What the first suspect did, in words that are the same for all runs of one bug. Later suspects
 * and the kind of input vary too much between such runs.
 */
function diagnosisOf(recording: Recording): string {
  const { misstep, suspects: [first] = [] } = conflictOf(recording)!;
  if (first === undefined) return 'no suspect';
  const steps = new Steps(recording);
  const step = steps.at(first.event);
  if (step === undefined) return firstClause(first.text);
  const { arrived, meaning, before } = step;
  const isStale = arrived !== null && arrived.term > 0 && arrived.term < before.term;
  if (isStale && recording.violation!.kind !== 'liveness') {
    return `acted on a ${meaning?.endsWith(' reply') === true ? 'reply' : 'request'} of an earlier term`;
  }
  // An irregularity shows the mistake itself. Whether it provably breaks a rule depends on the run.
  const [irregular] = findIrregularities(steps, [step]);
  const says = [inputOf(step), ...steps.sentBy(step.number).map((each) => each.says)];
  const text = says.reduce((rest, each) => rest.replace(each, ''), (irregular ?? first).text);
  const rule = irregular === undefined && misstep !== null ? ` [${misstep.rule}]` : '';
  return firstClause(text) + rule;
}

/** The words of a sentence's first clause, without servers, values, roles and configurations. */
function firstClause(text: string): string {
  const [clause = ''] = text.replaceAll(/, n[0-9]+\b|with learners?/g, '').split(/[,;:]/);
  return clause
    .split(' ')
    .filter((word) => /^(?!follower|candidate)(?:[a-z]+|`\w+`)$/.test(word))
    .join(' ');
}
