import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { firstMatch, parseQuery, type Clause, type Timeline } from './query.ts';

const parse = (text: string): Clause[] => parseQuery(text, { messageKinds: [], peers: 3 }, 'ask');

function timeline(
  events: readonly (readonly [kind: string, timeUs: number])[],
  endUs: number,
  timedFrom = -1,
): Timeline {
  return {
    timesUs: events.map(([, timeUs]) => timeUs),
    endUs,
    timedFrom,
    holds: ({ text }, event) => text.trim() === events[event]![0],
  };
}

const RUN = [
  ['crash', 0],
  ['restart', 5],
  ['crash', 10],
  ['heal', 30],
] as const;

test.each([
  ['crash, then restart within 5us', [0, 1]],
  ['crash, then restart within 4us', null],
  ['crash, then no restart within 5us', [2]],
  ['crash, then no restart within 31us', null],
  ['crash, then no restart, then heal', [2, 3]],
  ['crash, then crash', [0, 2]],
  ['no heal within 29us', []],
])('%s', (text, match) => {
  expect(firstMatch(parse(text), timeline(RUN, 40))).toEqual(match);
});

test('does not measure time in an untimed run', () => {
  expect(firstMatch(parse('crash, then restart within 1s'), timeline(RUN, 40, 3))).toBeNull();
  expect(firstMatch(parse('crash, then restart'), timeline(RUN, 40, 3))).toEqual([0, 1]);
});

test('a run matches if and only if a brute-force search over events finds a match', async () => {
  const kind = fc.constantFrom('crash', 'restart', 'heal');
  const clause = fc.tuple(
    fc.constantFrom('', 'no '),
    kind,
    fc.constantFrom('', ' within 0us', ' within 4us'),
  );
  const events = fc.array(fc.tuple(kind, fc.nat(20)), { maxLength: 9 });
  const property = fc.property(
    fc.array(clause, { minLength: 1, maxLength: 4 }),
    events,
    (clauses, drawn) => {
      const run = timeline(
        drawn.toSorted(([, a], [, b]) => a - b),
        20,
      );
      const matches = ([next, ...rest]: readonly Clause[], from: number): boolean => {
        if (next === undefined) return true;
        const untilUs = next.withinUs === null ? 20 : (run.timesUs[from] ?? 0) + next.withinUs;
        const found = [...drawn.keys()].filter(
          (i) => i > from && run.timesUs[i]! <= untilUs && run.holds(next.predicate, i),
        );
        return next.isAbsent
          ? found.length === 0 && untilUs <= 20 && matches(rest, from)
          : found.some((i) => matches(rest, i));
      };
      const query = parse(clauses.map((words) => words.join('')).join(', then '));
      return (firstMatch(query, run) !== null) === matches(query, -1);
    },
  );
  await fc.assert(property, { numRuns: 2_000 });
});

test.each([
  ['', 'column 1: found the end'],
  ['crash, restart', "column 8: found 'restart', expected 'then'"],
  ['crash then restart', "column 7: found 'then'"],
  ['crash, then comit', "column 13: found 'comit'"],
  ['crash within 2', "column 14: found '2', expected a time"],
  ['crash within', 'column 13: found the end'],
  ['crash within 2s n1', "column 17: found 'n1'"],
])('rejects "%s"', (text, says) => {
  expect(() => parse(text)).toThrow(says);
});

test('a quoted comma does not end a clause', () => {
  expect(parse('timer "a, then b"')).toHaveLength(1);
});
