/**
 * Traces a violation from the event that detected it back to the events that matter: the two facts
 * that contradict each other, and the first step that went wrong. The explorer, the stepper,
 * reports, counterexamples and editors all open with this.
 */
import { NONE } from '../../contract/peer.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { printable } from '../../lib/errors.ts';
import { wrap } from '../../lib/wrap.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { Causality } from '../causality.ts';
import { Recording } from '../recording.ts';
import { findDeviation, type Misstep } from './deviations.ts';
import { resolveReference, type Side } from './references.ts';

export type { Misstep, Side };

/**
 * The explanation of a violation, as plain data. Events are numbered as in the recording, whose
 * length stands for the end of the run.
 */
export interface Conflict {
  /** Null if the later fact is wrong by itself, as when a peer throws. */
  readonly earlier: Side | null;
  readonly later: Side;
  /**
   * The first step leading to the conflict that deviates from the Raft specification, or null if
   * none is known.
   */
  readonly misstep: Misstep | null;
  /**
   * The event to look at first: the misstep if there is one, otherwise the later fact. For a
   * liveness violation, the end of the faults.
   */
  readonly cause: number;
  /** The event in which the check failed. */
  readonly detection: number;
  /** The disputed log index, or null. */
  readonly index: number | null;
}

const known = new WeakMap<Recording, Conflict>();

/**
 * Returns the conflict that ended a run, or null if there is no violation. A run that had only
 * end-to-end checks is repeated once with the local invariants, which fail earlier.
 *
 * @example
 * const { earlier, later, cause } = conflictOf(new Recording(peer, schedule))!;
 * // n4 voted for n4 in term 3 | n4 voted for n1 in term 3 | cause === later.event
 */
export function conflictOf(recording: Recording): Conflict | null {
  argumentsOf('conflictOf').recording('recording', recording);
  const { violation } = recording;
  if (violation === null) return null;
  const conflict = known.get(recording) ?? explain(recording, violation);
  known.set(recording, conflict);
  return conflict;
}

function explain(recording: Recording, violation: Violation): Conflict {
  const detection = Math.max(0, recording.violationAt);
  const offence = findOffence(recording, violation, detection);
  const index = violation.offence?.index ?? null;
  if (violation.kind === 'liveness') {
    const event = recording.events.findIndex(({ name }) => name === 'heal');
    const earlier = event < 0 ? null : { event, node: NONE, text: 'all faults stopped' };
    return {
      earlier,
      later: { ...offence, node: NONE },
      misstep: null,
      cause: earlier?.event ?? detection,
      detection,
      index,
    };
  }
  const other = violation.refersTo
    .map((reference) =>
      resolveReference(recording, reference, detection).findLast(
        ({ event }) => event !== offence.event,
      ),
    )
    .find((side) => side !== undefined);
  const [earlier, later] =
    other === undefined
      ? [null, { ...offence, text: violationClause(violation) }]
      : other.event < offence.event
        ? [other, offence]
        : [offence, other];
  const misstep =
    violation.kind === 'contract'
      ? null
      : firstDeviation(recording, [(earlier ?? later).event, later.event]);
  return { earlier, later, misstep, cause: (misstep ?? later).event, detection, index };
}

function findOffence(recording: Recording, violation: Violation, detection: number): Side {
  const { at, words = violationClause(violation) } = violation.offence ?? {};
  const [side] = at === undefined ? [] : resolveReference(recording, at, detection);
  return { event: detection, node: violation.peer, ...side, text: words };
}

/** The message of a violation without its full stop. */
function violationClause({ message }: Violation): string {
  return message.replace(/\.$/, '');
}

function firstDeviation(recording: Recording, sides: readonly number[]): Misstep | null {
  const local = findLocalViolation(recording);
  const { inside } = new Causality(recording).coneOf(sides);
  for (let event = 0; event <= (local?.event ?? recording.length); event++) {
    const misstep = inside[event] === true ? findDeviation(recording, event) : null;
    if (misstep !== null) return misstep;
  }
  return local;
}

/** Returns the violation that the local invariants would have found had they been enabled. */
function findLocalViolation(recording: Recording): Misstep | null {
  const stricter = withLocalRules(recording);
  if (stricter === recording) return null;
  const violation = stricter.violation!;
  const side = findOffence(stricter, violation, stricter.violationAt);
  return { ...side, text: violationClause(violation), rule: violation.property };
}

/**
 * Repeats a failing run with the local invariants enabled, up to the first that fails. Returns
 * `recording` itself if they were already enabled or none fails.
 */
export function withLocalRules(recording: Recording): Recording {
  const { peer, schedule, canResume, violation } = recording;
  const { checks, ...config } = schedule.config;
  if (checks === undefined || violation === null || !canResume) return recording;
  const stricter = new Recording(peer, { ...schedule, config }, { strict: false });
  return stricter.violation?.kind === 'local' && stricter.length > 0 ? stricter : recording;
}

/** Names an event: `#184`, or `step 3` in a counterexample. */
export type NameEvent = (event: number) => string;

const NUMBERED: NameEvent = (event) => `#${event}`;
const BAR = ' | ';

/**
 * Prints the two facts side by side, each below its event, in lines of at most `width` characters.
 * Returns no lines if there is only one fact.
 */
export function printSides({ earlier, later }: Conflict, width: number, name = NUMBERED): string[] {
  if (earlier === null) return [];
  const column = Math.max(1, (width - BAR.length) >> 1);
  const lines = ({ event, text }: Side): string[] => [
    name(event),
    ...wrap(printable(text), column),
  ];
  const [left, right] = [lines(earlier), lines(later)];
  const used = Math.max(...left.map((line) => line.length));
  return Array.from({ length: Math.max(left.length, right.length) }, (_, i) =>
    `${(left[i] ?? '').padEnd(used)}${BAR}${right[i] ?? ''}`.trimEnd(),
  );
}

/**
 * Says where to start looking and why. Returns null if that is simply the event in which the check
 * failed.
 */
export function describeCause(conflict: Conflict, name = NUMBERED): string | null {
  const { misstep, later, cause, detection } = conflict;
  if (misstep !== null) return printable(`${name(cause)}: ${misstep.text} [${misstep.rule}]`);
  if (cause === detection || cause !== later.event) return null;
  return `${name(cause)}; detected in ${name(detection)}`;
}
