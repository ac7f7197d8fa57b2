/**
 * Temporal queries: a sequence of predicates that a run either matches or does not.
 *
 *     query  = clause { ',' 'then' clause }
 *     clause = [ 'no' ] predicate [ 'within' TIME ]
 *
 * Each clause counts from the event of the previous clause without `no`, or from the start.
 */
import type { Us } from '../../contract/peer.ts';
import { countBelow } from '../../lib/arrays.ts';
import type { Predicate, Vocabulary } from './facts.ts';
import { parsePredicate } from './predicate.ts';
import { tokenise, unexpectedToken, type PredicateSource } from './tokens.ts';
import { parseTime } from './values.ts';

export interface Clause {
  readonly predicate: Predicate;
  /** Whether the clause requires that no matching event happens. */
  readonly isAbsent: boolean;
  /** The time limit, or null for the rest of the run. */
  readonly withinUs: Us | null;
}

/** The interface between a query and a run. */
export interface Timeline {
  /** The time of each event. */
  readonly timesUs: readonly Us[];
  readonly endUs: Us;
  /**
   * The event from which time is meaningful, or -1 for the start. Walks and runs of decisions have
   * no clock before the heal phase.
   */
  readonly timedFrom: number;
  holds(predicate: Predicate, event: number): boolean;
}

/**
 * Parses a query. Throws RaftSimError E_USAGE with `source` and the column of the first error.
 *
 * @example
 * parseQuery('elected, then no commit within 2s', { messageKinds: [], peers: 5 }, 'ask');
 */
export function parseQuery(text: string, vocabulary: Vocabulary, source: string): Clause[] {
  const commas = [...text.matchAll(/"[^"]*"|'[^']*'|,/g)].filter(([found]) => found === ',');
  const bounds = [-1, ...commas.map(({ index }) => index), text.length];
  return bounds
    .slice(1)
    .map((end, i) =>
      clauseOf({ name: source, text: part(text, bounds[i]! + 1, end) }, vocabulary, i === 0),
    );
}

/** Returns a substring, padded so that its columns stay the same. */
function part(text: string, from: number, to: number): string {
  return text.slice(from, to).padStart(to);
}

function clauseOf(source: PredicateSource, vocabulary: Vocabulary, isFirst: boolean): Clause {
  const tokens = tokenise(source);
  const placeOf = (word: string): number =>
    tokens.findIndex(({ kind, text }) => kind === 'word' && text === word);
  const takes = (word: string): boolean => placeOf(word) === 0 && tokens.shift() !== undefined;
  const unexpected = (at: number, expected: string): Error =>
    unexpectedToken(source, tokens[at]!, expected);
  if (!isFirst && !takes('then')) throw unexpected(0, "'then'");
  if (placeOf('then') >= 0)
    throw unexpected(placeOf('then'), "a predicate and a comma before 'then'");
  const isAbsent = takes('no');
  const within = placeOf('within');
  const text = part(source.text, tokens[0]!.column - 1, tokens.at(within)!.column - 1);
  const predicate = parsePredicate(text, vocabulary, source.name);
  if (within < 0) return { predicate, isAbsent, withinUs: null };
  const withinUs = parseTime(source, tokens[within + 1]!);
  if (tokens[within + 2]!.kind !== 'end') throw unexpected(within + 2, "', then' or the end");
  return { predicate, isAbsent, withinUs };
}

/**
 * Returns the events of the earliest complete match, one for each clause without `no`, or null if
 * there is none. Every event that could start a match is tried. A `no` clause holds only if the run
 * lasts until its time limit.
 */
export function firstMatch(query: readonly Clause[], run: Timeline): readonly number[] | null {
  const timeOfEvent = (event: number): Us => run.timesUs[event] ?? 0;
  /** The matches so far, ascending by their last events. */
  let matches: (readonly number[])[] = [[]];
  for (const { predicate, isAbsent, withinUs } of query) {
    const open = matches.filter((match) => withinUs === null || lastOf(match) >= run.timedFrom);
    if (open.length === 0) return null;
    const ends = open.map(lastOf);
    const events = [...run.timesUs.keys()].filter(
      (event) => event > ends[0]! && run.holds(predicate, event),
    );
    const isInTime = (from: number, event: number | undefined): boolean =>
      event !== undefined && timeOfEvent(event) - timeOfEvent(from) <= (withinUs ?? Infinity);
    if (isAbsent) {
      matches = open.filter((_, i) => {
        const from = ends[i]!;
        const isWatched = timeOfEvent(from) + (withinUs ?? 0) <= run.endUs;
        return isWatched && !isInTime(from, events[countBelow(events, from + 1)]);
      });
    } else {
      matches = events.flatMap((event) => {
        const nearest = open[countBelow(ends, event) - 1]!;
        return isInTime(lastOf(nearest), event) ? [[...nearest, event]] : [];
      });
    }
  }
  return matches[0] ?? null;
}

function lastOf(match: readonly number[]): number {
  return match.at(-1) ?? -1;
}
