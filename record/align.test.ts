import { expect, test } from '@jest/globals';
import { raft } from '../raft/index.ts';
import type { Decision } from '../sim/schedule/decision.ts';
import { withDecisions } from '../sim/to-decisions.ts';
import { MARKS, recordingOfBug } from '../test/marked-bugs.ts';
import { decidedRecordingOf, recordingOf } from '../test/recordings.ts';
import { Recording } from './recording.ts';
import { align, differencesOf } from './align.ts';

const { schedule } = recordingOfBug('vote-of-any-term');
const runOf = (...decisions: Decision[]): Recording =>
  new Recording(raft, withDecisions(schedule, decisions, false));
const stands = (node: number): Decision => ({ do: 'timeout', node, timer: 'election' });
const asks = (from: number, to: number): Decision => ({
  do: 'deliver',
  from,
  to,
  kind: 'RequestVote',
  nth: 1,
});

test('a timed run aligns with its decisions', () => {
  const { rows, first } = align(
    recordingOf(['canary', 2, 5]),
    decidedRecordingOf(['canary', 2, 5]),
  );
  expect(rows.length).toBeGreaterThan(150);
  expect(first).toBe(-1);
});

test('ignores the order of events at different servers', () => {
  const { rows, first } = align(runOf(stands(1), stands(2)), runOf(stands(2), stands(1)));
  expect(rows.map(({ b }) => b)).toEqual([2, 3, 0, 1]);
  expect(first).toBe(-1);
});

test('detects a different order of events at one server', () => {
  const start = [stands(1), stands(2)];
  const { rows, first } = align(
    runOf(...start, asks(1, 3), asks(2, 3)),
    runOf(...start, asks(2, 3), asks(1, 3)),
  );
  expect(rows[first]).toEqual({ a: 4, b: 6, same: false });
});

test('an extra event does not shift the others', () => {
  const { rows, first } = align(
    runOf(stands(1), asks(1, 3)),
    runOf(stands(2), stands(1), asks(1, 3)),
  );
  expect(first).toBe(0);
  expect(rows.filter(({ same }) => !same).map(({ a, b }) => [a, b])).toEqual([
    [-1, 0],
    [-1, 1],
  ]);
});

test.each(['double-vote', 'truncates-always', 'commit-by-counting', 'early-ack'])(
  '%s diverges from the correct Raft at its bug',
  (name) => {
    const wrong = recordingOfBug(name);
    const right = new Recording(raft, wrong.schedule);
    const { rows, first } = align(wrong, right);
    const { a, b } = rows[first]!;
    expect(a).toBe(MARKS[name]![2]);
    expect(differencesOf(wrong, a, right, b)).not.toEqual([]);
    expect(rows.flatMap((row) => (row.b < 0 ? [] : row.b)).sort((x, y) => x - y)).toEqual([
      ...right.events.keys(),
    ]);
  },
);
