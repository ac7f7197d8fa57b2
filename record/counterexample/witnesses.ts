/**
 * What else a violation speaks of: the earlier steps that its finding refers to, such as the election of the other leader
 * of a term. They are what a reader looks for next, and their causal pasts belong to the violation's.
 */
import { conflictOf, type Conflict, type Side } from '../cause/conflict.ts';
import { eventsOf } from '../cause/references.ts';
import type { RunRecord } from './recorded.ts';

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
