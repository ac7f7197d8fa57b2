/**
 * Aligns two runs for a side-by-side comparison. Events are matched by their cause rather than by
 * number: "n2 receives the AppendEntries that n1 sent in this event" identifies the same event in
 * both runs, whatever happened in between. Runs that merely order independent events differently
 * therefore compare equal, and an extra event does not shift all later ones.
 *
 * Time is not compared, because peers do not see it. Neither is private state, which two versions
 * of a peer may lay out differently.
 */
import { NONE } from '../contract/peer.ts';
import { isWrite } from '../sim/node/disk.ts';
import { withNonZeroLatency, withDecisions } from '../sim/to-decisions.ts';
import { diff, type Difference } from './diff.ts';
import type { RunEvent } from './recorder/run-event.ts';
import { Recording } from './recording.ts';
import { shownBy } from './server.ts';

/**
 * A pair of matched events, one from each run. An event without a counterpart is paired with -1.
 */
export interface Row {
  readonly a: number;
  readonly b: number;
  /**
   * Whether both events exist, follow the same event at their server, and have the same outcome.
   */
  readonly same: boolean;
}

export interface Alignment {
  /**
   * In the order of the first run. Events that no server notices, such as the start of a partition,
   * are omitted.
   */
  readonly rows: readonly Row[];
  /** The index in `rows` of the first difference, or -1 if there is none. */
  readonly first: number;
}

/**
 * Matches the events of two runs in linear time. `areAlike` decides whether two matched events
 * have the same outcome. If either run is a list of decisions, an event that contains several
 * decisions gets one row for each. `added` is an event of `b` that is known to have no counterpart.
 *
 * @example
 * const { rows, first } = align(session.lines[0].recording, session.recording);
 */
export function align(
  a: Recording,
  b: Recording,
  areAlike = haveSameOutcome,
  added = -1,
): Alignment {
  // Events are counted at each server, so those of a recovery would stand in for missing earlier ones.
  const mayPair = (x: number, y: number): boolean => y !== added && (y < b.healAt || x >= a.healAt);
  if ((a.schedule.decisions ?? b.schedule.decisions) === undefined)
    return match(a, b, areAlike, mayPair);
  const [left, right] = [twinOf(a), twinOf(b)];
  const { rows, first } = match(left, right, areAlike, (x, y) =>
    mayPair(eventForTwin(a, left, x), eventForTwin(b, right, y)),
  );
  const inRuns = (row: Row): Row => ({
    a: eventForTwin(a, left, row.a),
    b: eventForTwin(b, right, row.b),
    same: row.same,
  });
  return { rows: rows.map(inRuns), first };
}

function haveSameOutcome(a: Recording, x: number, b: Recording, y: number): boolean {
  return differencesOf(a, x, b, y, 1).length === 0;
}

function match(
  a: Recording,
  b: Recording,
  areAlike: typeof haveSameOutcome,
  mayPair: (x: number, y: number) => boolean,
): Alignment {
  const numbering = new Map<string, number>();
  const left = identifyEvents(a, numbering);
  const right = new Map<number, IdentifiedEvent>();
  for (const [id, own] of identifyEvents(b, numbering)) {
    const other = left.get(id);
    // No event of the first run has a negative id.
    right.set(other === undefined || mayPair(other.event, own.event) ? id : -1 - id, own);
  }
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
      // List what the second run does instead first, because it explains the missing event.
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

/**
 * Compares the outcomes of event `x` of run `a` and event `y` of run `b`. Returns at most `most`
 * differing fields of views and effects.
 */
export function differencesOf(
  a: Recording,
  x: number,
  b: Recording,
  y: number,
  most = 20,
): readonly Difference[] {
  return diff(comparableOutcome(a, x), comparableOutcome(b, y), { most }).leaves;
}

function comparableOutcome(recording: Recording, number: number): object {
  const { node, effects } = recording.events[number]!;
  const view = node === NONE ? null : recording.viewAt(node, number + 1);
  const sends = effects.filter((effect) => effect.type === 'send');
  const others = effects.filter((effect) => effect.type !== 'send' && !isWrite(effect));
  const { log, ...shown } = view === null ? { log: null } : shownBy(view);
  return {
    ...shown,
    // The entries are compared as part of the writes.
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

/** Drops the service state of a snapshot: it follows from the log, and may be large. */
function withoutState(effect: RunEvent['effects'][number]): object {
  if (!('snapshot' in effect)) return effect;
  const { index, term, configuration } = effect.snapshot;
  return { ...effect, snapshot: { index, term, configuration } };
}

/** An event, and the id of the previous event at its server. */
interface IdentifiedEvent {
  readonly event: number;
  readonly follows: number | undefined;
}

/**
 * Returns the events by causal id, in order. Runs that share `numbering` give corresponding events
 * the same id.
 */
function identifyEvents(
  { events }: Recording,
  numbering: Map<string, number>,
): Map<number, IdentifiedEvent> {
  const named = new Map<number, IdentifiedEvent>();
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
    const id = numbering.getOrInsert(`${count} ${key}`, numbering.size);
    named.set(id, { event: number, follows: newest.get(node) });
    byEvent.set(number, id);
    newest.set(node, id);
  }
  return named;
}

const twins = new WeakMap<Recording, Recording>();

/**
 * Returns the same run as a list of decisions, cached. In a timed run, and as a heal phase begins, a
 * server can crash within another event; in the twin, each crash is a separate event. Returns `run`
 * itself if it needs no twin or cannot be resumed.
 */
export function twinOf(run: Recording): Recording {
  const { peer, schedule, canResume, events } = run;
  const isPlain = schedule.decisions !== undefined && !events[run.healAt]?.touches.length;
  if (isPlain || !canResume) return run;
  return twins.getOrInsertComputed(run, () => {
    const config = withNonZeroLatency(schedule.config);
    return new Recording(
      peer,
      withDecisions({ ...schedule, config }, run.decisionsToReplay, false),
    );
  });
}

/** Returns the event of `run` that contains event `number` of its `twin`, or -1 for -1. */
function eventForTwin(run: Recording, twin: Recording, number: number): number {
  if (twin === run || number < 0) return number;
  return run.positionAfter(twin.decidedAt(number + 1)) - 1;
}
