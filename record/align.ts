/**
 * Lays two runs side by side. Events are matched by what caused them, not by their numbers: "n2 gets the AppendEntries that n1
 * sent in this event" is the same in both runs, whatever else happened in between. So two runs that only order independent
 * events otherwise do not differ, and one more event does not shift all others.
 *
 * Time is not compared, as peers do not see it. Nor are private states, which two versions of a peer may lay out differently.
 */
import { NONE } from '../contract/peer.ts';
import { argumentsOf } from '../lib/arguments.ts';
import { isWrite } from '../sim/node/disk.ts';
import { takingTime, withDecisions } from '../sim/write-down.ts';
import { diff, type Difference } from './diff.ts';
import type { RunEvent } from './recorder/run-event.ts';
import { Recording } from './recording.ts';
import { shownBy } from './server.ts';

/** An event of each run; -1: the other has no counterpart. */
export interface Row {
  readonly a: number;
  readonly b: number;
  /** Whether both exist, come at the same place in their server's history, and have the same outcome. */
  readonly same: boolean;
}

export interface Alignment {
  /** In the order of the first run. Events that no server notices, such as the start of a partition, are left out. */
  readonly rows: readonly Row[];
  /** The place in `rows` of the first difference; -1: there is none. */
  readonly first: number;
}

/**
 * Matches the events of two runs, in linear time. `areAlike` says whether two matched events have the same outcome.
 * Beside a run on decisions, an event that holds several decisions has a row for each.
 *
 * @example
 * const { rows, first } = align(session.lines[0].recording, session.recording);
 */
export function align(a: Recording, b: Recording, areAlike = haveSameOutcome): Alignment {
  argumentsOf('align').recording('a', a).recording('b', b);
  if ((a.schedule.decisions ?? b.schedule.decisions) === undefined) return match(a, b, areAlike);
  const [left, right] = [twinOf(a), twinOf(b)];
  const { rows, first } = match(left, right, areAlike);
  const inRuns = (row: Row): Row => ({
    a: eventBehind(a, left, row.a),
    b: eventBehind(b, right, row.b),
    same: row.same,
  });
  return { rows: rows.map(inRuns), first };
}

function haveSameOutcome(a: Recording, x: number, b: Recording, y: number): boolean {
  return differencesOf(a, x, b, y, 1).length === 0;
}

function match(a: Recording, b: Recording, areAlike: typeof haveSameOutcome): Alignment {
  const numbering = new Map<string, number>();
  const [left, right] = [namesIn(a, numbering), namesIn(b, numbering)];
  const onlyRight = [...right].filter(([name]) => !left.has(name)).map(([, { event }]) => event);
  const rows: Row[] = [];
  let next = 0;
  const catchUp = (before: number): void => {
    while (onlyRight[next]! < before) rows.push({ a: -1, b: onlyRight[next++]!, same: false });
  };
  const order = [...right.values()];
  let matched = 0;
  for (const [name, own] of left) {
    const other = right.get(name);
    if (other === undefined) {
      // What the second run does instead comes first: it is why this event is missing there.
      catchUp((order[matched + next]?.event ?? -1) + 1);
      rows.push({ a: own.event, b: -1, same: false });
      continue;
    }
    catchUp(other.event);
    matched++;
    const same = own.follows === other.follows && areAlike(a, own.event, b, other.event);
    rows.push({ a: own.event, b: other.event, same });
  }
  catchUp(Infinity);
  return { rows, first: rows.findIndex(({ same }) => !same) };
}

/** How the outcomes of event `x` of run `a` and event `y` of run `b` differ: at most `most` fields of views and effects. */
export function differencesOf(
  a: Recording,
  x: number,
  b: Recording,
  y: number,
  most = 20,
): readonly Difference[] {
  argumentsOf('differencesOf').recording('a', a).recording('b', b);
  return diff(outcomeOf(a, x), outcomeOf(b, y), { most }).leaves;
}

function outcomeOf(recording: Recording, number: number): object {
  const { node, effects } = recording.events[number]!;
  const view = node === NONE ? null : recording.viewAt(node, number + 1);
  const sends = effects.filter((effect) => effect.type === 'send');
  const others = effects.filter((effect) => effect.type !== 'send' && !isWrite(effect));
  const { log, ...shown } = view === null ? { log: null } : shownBy(view);
  return {
    ...shown,
    // The entries are among the writes.
    log: log && {
      snapshotIndex: log.snapshotIndex,
      lastIndex: log.lastIndex,
      lastTerm: log.lastTerm,
    },
    writes: effects.filter(isWrite).map(withoutState),
    sends: sends.map(({ to, message, requires }) => ({
      to,
      says: recording.peer.describe(message),
      requires,
    })),
    effects: others.map(withoutState),
  };
}

/** The state of a service follows from the log, and may be large. */
function withoutState(effect: RunEvent['effects'][number]): object {
  if (!('snapshot' in effect)) return effect;
  const { index, term, configuration } = effect.snapshot;
  return { ...effect, snapshot: { index, term, configuration } };
}

/** An event, and the name of the one before it at its server. */
interface Named {
  readonly event: number;
  readonly follows: number | undefined;
}

/** The events by name, in their order. A name is a number, the same in all runs that share `numbering`. */
function namesIn({ events }: Recording, numbering: Map<string, number>): Map<number, Named> {
  const named = new Map<number, Named>();
  const byEvent = new Map<number, number>();
  const newest = new Map<number, number>();
  const counts = new Map<string, number>();
  for (const event of events) {
    const { number, node, name, arrived, discarded } = event;
    const isUnnoticed = (node === NONE || name === 'fault') && event.touches.length === 0;
    if (discarded !== null || isUnnoticed) continue;
    let what = name === 'timer' || name === 'propose' || name === 'ask' ? event.what : '';
    if (arrived !== null) {
      const { from, to, kind, sentIn } = arrived;
      const alike = events[sentIn]?.sent.filter((each) => each.to === to && each.kind === kind);
      what = `${from} ${kind} ${byEvent.get(sentIn)} ${alike?.indexOf(arrived)}`;
    }
    const key = `${node} ${name} ${what}`;
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    const id = numbering.get(`${count} ${key}`) ?? numbering.size;
    numbering.set(`${count} ${key}`, id);
    named.set(id, { event: number, follows: newest.get(node) });
    byEvent.set(number, id);
    newest.set(node, id);
  }
  return named;
}

/** By the clock a server may crash inside another event. On decisions each crash is an event of its own. */

const twins = new WeakMap<Recording, Recording>();

/** The same run on decisions, made once. The run itself if it is on decisions already, or can only be read. */
export function twinOf(run: Recording): Recording {
  const { peer, schedule, canResume } = run;
  if (schedule.decisions !== undefined || !canResume) return run;
  if (!twins.has(run)) {
    const config = takingTime(schedule.config);
    twins.set(
      run,
      new Recording(peer, withDecisions({ ...schedule, config }, run.decisions, false)),
    );
  }
  return twins.get(run)!;
}

/** The event of `run` that holds event `number` of `twin`; -1 for -1. */
export function eventBehind(run: Recording, twin: Recording, number: number): number {
  if (twin === run || number < 0) return number;
  return run.positionAfter(twin.decidedAt(number + 1)) - 1;
}
