/**
 * What else a violation speaks of: the earlier steps that its finding refers to, such as the election of the other leader
 * of a term. They are what a reader looks for next, and their causal pasts belong to the violation's.
 */
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { withDecisions } from '../../sim/write-down.ts';
import { conflictOf, type Conflict, type Side } from '../cause/conflict.ts';
import { eventsOf } from '../cause/references.ts';
import { clocksOf, type Cone } from '../causality.ts';
import { recordRun, type RunRecord } from './record.ts';
import { settle } from './settle.ts';

/** An earlier step that the violation refers to. */
export interface Witness {
  /** From 0. */
  readonly step: number;
  /** What happened there, as a main clause: `n1 was elected leader of term 2`. */
  readonly text: string;
}

export interface Witnesses {
  readonly witnesses: readonly Witness[];
  /**
   * Steps whose causal pasts hold all that the violation compares: a run of nothing else breaks the property too. Null if
   * no such steps are known, because the property speaks of what is missing somewhere or of the whole run.
   */
  readonly roots: readonly number[] | null;
}

/** The steps that the violation of `record` refers to; none if nothing broke. */
export function findWitnesses(record: RunRecord): Witnesses {
  const { violation } = record.settled;
  const last = record.steps.length - 1;
  if (violation === null || last < 0) return { witnesses: [], roots: null };
  const { compares, refersTo } = violation;
  const witnesses = refersTo
    .flatMap((reference) => eventsOf(record.recording, reference, record.recording.violationAt))
    .map(({ event, text }) => ({ step: record.stepOf(event), text }))
    .filter(
      ({ step }, at, all) => step < last && all.findIndex((each) => each.step === step) === at,
    )
    .toSorted((a, b) => a.step - b.step);
  // What a server holds now is decided by all that happened there.
  const newest = refersTo.flatMap((reference) =>
    reference.kind === 'held-by'
      ? record.steps.findLastIndex(({ node }) => node === reference.server)
      : [],
  );
  const found = [...newest.filter((step) => step >= 0), ...witnesses.map(({ step }) => step)];
  const isKnown = compares === 'own' || (compares === 'references' && found.length > 0);
  return { witnesses, roots: isKnown ? [last, ...found] : null };
}

/** The conflict of `record` with numbers of steps, from 1, in place of events; null if no step broke anything. */
export function conflictBySteps({ recording, stepOf, steps }: RunRecord): Conflict | null {
  const conflict = steps.length === 0 ? null : conflictOf(recording);
  if (conflict === null || recording.violation?.kind === 'liveness') return null;
  const { earlier, later, misstep, cause, detection, index } = conflict;
  const placed = <T extends Side>(side: T): T => ({ ...side, event: stepOf(side.event) + 1 });
  return {
    earlier: earlier && placed(earlier),
    later: placed(later),
    misstep: misstep && placed(misstep),
    cause: stepOf(cause) + 1,
    detection: stepOf(detection) + 1,
    index,
  };
}

/** The causal past of a violation, and the run that is left of a schedule without everything else. */

export interface ViolationPast extends Cone {
  /**
   * `violation`: the past of all that the violation compares; the rest had no part in it. `last step`: of the step that
   * broke the property only, as it is not known what else is compared; what lies outside may still have mattered.
   */
  readonly of: 'violation' | 'last step';
}

/** The past of the violation of a run; null if nothing broke, or if it is the run as a whole that did (liveness). */
export function pastOfViolation(record: RunRecord, { roots }: Witnesses): ViolationPast | null {
  const { violation } = record.settled;
  const last = record.steps.length - 1;
  if (violation === null || violation.kind === 'liveness' || last < 0) return null;
  const cone = clocksOf(record.steps, record.servers).coneOf(roots ?? [last]);
  return { ...cone, of: roots === null ? 'last step' : 'violation' };
}

/**
 * `schedule` without the decisions that cannot have had a part in its violation: often a good part of a long run, for two
 * runs of it. Null if nothing breaks or nothing can be left out. The result still has to be run: with less of it done,
 * another property may break first.
 */
export function withoutUnrelated<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  schedule: Schedule,
): Schedule | null {
  const settled = settle(peer, schedule);
  const record = recordRun(peer, settled);
  const past = pastOfViolation(record, findWitnesses(record));
  if (past === null || past.outside.length === 0) return null;
  const kept = settled.decisions.filter((_, at) => past.inside[at] === true);
  return withDecisions(settled.schedule, kept, settled.heals);
}
