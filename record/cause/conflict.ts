/**
 * From the event at which a rule noticed to the events that matter: the two facts that cannot both be, and the step that went
 * wrong first. Page, stepper, reports, stories and editors all open with this.
 */
import { NONE } from '../../contract/peer.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { printable } from '../../lib/errors.ts';
import { wrap } from '../../lib/wrap.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { Causality } from '../causality.ts';
import { Recording } from '../recording.ts';
import { misstepIn, type Misstep } from './deviations.ts';
import { eventsOf, type Side } from './references.ts';

export type { Misstep, Side };

/** Plain data. Events are numbered as in the recording; its length stands for the end of the run. */
export interface Conflict {
  /** null: the later fact is wrong by itself, as when a peer throws. */
  readonly earlier: Side | null;
  readonly later: Side;
  /** The first step towards the conflict that broke another rule of Raft; null if none is known to. */
  readonly misstep: Misstep | null;
  /** Where to start looking: the misstep, else the later fact. If the cluster does not recover: the end of the faults. */
  readonly cause: number;
  /** Where the rule noticed. */
  readonly detection: number;
  /** The log index in dispute; null: none is. */
  readonly index: number | null;
}

const known = new WeakMap<Recording, Conflict>();

/**
 * The conflict that ended a run; null if nothing broke. A run that was judged end to end only is repeated once with the local
 * rules, which notice sooner.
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
  const offence = offenceOf(recording, violation, detection);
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
      eventsOf(recording, reference, detection).findLast(({ event }) => event !== offence.event),
    )
    .find((side) => side !== undefined);
  const [earlier, later] =
    other === undefined
      ? [null, { ...offence, text: clauseOf(violation) }]
      : other.event < offence.event
        ? [other, offence]
        : [offence, other];
  const misstep =
    violation.kind === 'contract'
      ? null
      : firstMisstep(recording, [(earlier ?? later).event, later.event]);
  return { earlier, later, misstep, cause: (misstep ?? later).event, detection, index };
}

function offenceOf(recording: Recording, violation: Violation, detection: number): Side {
  const { at, words = clauseOf(violation) } = violation.offence ?? {};
  const [side] = at === undefined ? [] : eventsOf(recording, at, detection);
  return { event: detection, node: violation.peer, ...side, text: words };
}

/** The sentence of a violation without its full stop. */
function clauseOf({ message }: Violation): string {
  return message.replace(/\.$/, '');
}

function firstMisstep(recording: Recording, sides: readonly number[]): Misstep | null {
  const local = localBreachIn(recording);
  const { inside } = new Causality(recording).coneOf(sides);
  for (let event = 0; event <= (local?.event ?? recording.length); event++) {
    const misstep = inside[event] === true ? misstepIn(recording, event) : null;
    if (misstep !== null) return misstep;
  }
  return local;
}

/** What the local rules would have found, had they watched. */
function localBreachIn(recording: Recording): Misstep | null {
  const stricter = withLocalRules(recording);
  if (stricter === recording) return null;
  const violation = stricter.violation!;
  const side = offenceOf(stricter, violation, stricter.violationAt);
  return { ...side, text: clauseOf(violation), rule: violation.property };
}

/** A failing run up to the first local rule that it breaks, if those did not watch it. Else the run itself. */
export function withLocalRules(recording: Recording): Recording {
  const { peer, schedule, canResume, violation } = recording;
  const { checks, ...config } = schedule.config;
  if (checks === undefined || violation === null || !canResume) return recording;
  const stricter = new Recording(peer, { ...schedule, config }, { strict: false });
  return stricter.violation?.kind === 'local' && stricter.length > 0 ? stricter : recording;
}

/** A conflict as text: the two facts side by side, each below the event that made it. */

/** What an event is called: `#184`, or `step 3` in a story. */
export type NameEvent = (event: number) => string;

const NUMBERED: NameEvent = (event) => `#${event}`;
const BAR = ' | ';

/** The two facts in lines of at most `width` characters; none if there is one fact only. */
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

/** Where to start looking, and why; null if that is simply where the rule noticed. */
export function describeCause(conflict: Conflict, name = NUMBERED): string | null {
  const { misstep, later, cause, detection } = conflict;
  if (misstep !== null) return printable(`${name(cause)}: ${misstep.text} [${misstep.rule}]`);
  if (cause === detection || cause !== later.event) return null;
  return `${name(cause)}; detected in ${name(detection)}`;
}
