/**
 * Witnesses are the earlier steps that a violation refers to, such as the election of the other
 * leader of a term. A reader looks for them next, and their causal pasts are part of the
 * violation's.
 */
import { conflictOf } from '../cause/conflict.ts';
import { resolveReference } from '../cause/references.ts';
import { clocksOf } from '../causality.ts';
import type { RunRecord } from './record.ts';

/** An earlier step that the violation refers to. */
export interface Witness {
  /** The steps are numbered from 0. */
  readonly step: number;
  readonly event: number;
  /** What happened there, as a main clause: `n1 was elected leader of term 2`. */
  readonly text: string;
}

export interface Witnesses {
  readonly witnesses: readonly Witness[];
  /**
   * Steps whose causal pasts contain everything that the check compares, so that a run of only
   * those pasts also violates it. Null if none are known, because the check concerns something
   * missing or the whole run.
   */
  readonly roots: readonly number[] | null;
}

/** Returns the steps that the violation of `record` refers to; none if there is no violation. */
export function findWitnesses(record: RunRecord): Witnesses {
  const { violation } = record.settled;
  const last = record.steps.length - 1;
  if (violation === null || last < 0) return { witnesses: [], roots: null };
  const { compares, refersTo } = violation;
  const witnesses = refersTo
    .flatMap((reference) =>
      resolveReference(record.recording, reference, record.recording.violationAt),
    )
    .map(({ event, text }) => ({ step: record.stepOf(event), event, text }))
    .filter(
      ({ step }, at, all) => step < last && all.findIndex((each) => each.step === step) === at,
    )
    .toSorted((a, b) => a.step - b.step);
  // A server's current state depends on all of its steps.
  const newest = refersTo.flatMap((reference) =>
    reference.kind === 'held-by'
      ? record.steps.findLastIndex(({ node }) => node === reference.server)
      : [],
  );
  const found = [...newest.filter((step) => step >= 0), ...witnesses.map(({ step }) => step)];
  const isKnown = compares === 'own' || (compares === 'references' && found.length > 0);
  return { witnesses, roots: isKnown ? [last, ...found] : null };
}

/** Returns the 1-based steps of the contradicting facts, or none if no step caused a violation. */
export function conflictSteps({ recording, stepOf, steps }: RunRecord): number[] {
  const conflict = steps.length === 0 ? null : conflictOf(recording);
  if (conflict === null || recording.violation?.kind === 'liveness') return [];
  return [conflict.earlier, conflict.later].flatMap((side) => (side ? stepOf(side.event) + 1 : []));
}

export interface ViolationPast {
  /** For each step, whether it is in the past. */
  readonly inside: readonly boolean[];
  /**
   * `violation`: the past of everything that the check compares; the other steps are irrelevant.
   * `last step`: the past of the violating step only, because it is unknown what else is compared;
   * the other steps may still matter.
   */
  readonly of: 'violation' | 'last step';
}

/** Returns the causal past of the violation, or null if there is no safety violation. */
export function pastOfViolation(record: RunRecord, { roots }: Witnesses): ViolationPast | null {
  const { violation } = record.settled;
  const last = record.steps.length - 1;
  if (violation === null || violation.kind === 'liveness' || last < 0) return null;
  const inside = clocksOf(record.steps, record.recording.size).coneOf(roots ?? [last]);
  return { inside, of: roots === null ? 'last step' : 'violation' };
}
