import { describe, expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { PLANTED_BUGS } from '../../scenarios/bugs/index.ts';
import { allInvariants } from '../../sim/check/invariants/index.ts';
import { HELD_OUT_MARKS, MARKS, recordingOfBug } from '../../test/marked-bugs.ts';
import { recordingOf, scheduleOf } from '../../test/recordings.ts';
import { leading, sized } from '../../test/tier.ts';
import { Recording } from '../recording.ts';
import { untracedHistory } from '../history/history.ts';
import { describeCause, describeSuspects, printSides } from './print.ts';
import { conflictOf } from './conflict.ts';
import { findDeviation } from './deviations.ts';
import { Steps } from './steps.ts';
import { ciTest } from '../../test/tiered-test.ts';

const ALL_MARKS = { ...MARKS, ...HELD_OUT_MARKS };

describe('the catalogue', () => {
  test.each(leading(Object.entries(ALL_MARKS), 25))(
    '%s: identifies the conflicting pair, and claims no wrong cause',
    (name, [first, second, mistake]) => {
      const { earlier, later, misstep, suspects } = conflictOf(recordingOfBug(name))!;
      expect([earlier?.event ?? null, later.event]).toEqual([first, second]);
      expect(misstep?.event ?? mistake).toBe(mistake);
      expect(suspects.length).toBeLessThanOrEqual(3);
      expect(suspects.map(({ event }) => event)).toContain(mistake);
    },
  );

  test.each(
    leading(
      PLANTED_BUGS.filter(({ name }) => !(name in ALL_MARKS)),
      3,
    ),
  )(
    '$name: the faults stop, the run ends stuck, and it opens at a step of the history without blaming it',
    ({ name }) => {
      const recording = recordingOfBug(name);
      const { earlier, later, cause, misstep } = conflictOf(recording)!;
      expect([recording.events[earlier!.event]!.name, later.event]).toEqual([
        'heal',
        recording.length,
      ]);
      expect(misstep).toBeNull();
      expect(untracedHistory(recording).rows.map(({ event }) => event)).toContain(cause);
    },
  );
});

test('every violation kind of every invariant identifies what it conflicts with', () => {
  const silent = allInvariants
    .flatMap(({ breaches }) => Object.entries(breaches))
    .filter(([, { refersTo }]) => refersTo === undefined);
  expect(silent.map(([code]) => code)).toEqual([]);
});

test('a vote that waits for the disk is located where it was cast, not where it was sent', () => {
  const conflict = conflictOf(recordingOf(['canary', 2, 5]))!;
  expect(printSides(conflict, 80)).toMatchInlineSnapshot(`
[
  "#167                      | #184",
  "n4 voted for n4 in term 3 | n4 voted for n1 in term 3",
]
`);
  // n1 voted twice in #175, but that is not this violation.
  expect(describeCause(conflict)).toBe(
    '#184: n4 voted for n1 in term 3, in which it had voted for n4, when it handled RequestVote t3 last 4/1 from n1 [Raft §5.2]',
  );
});

test('the disputed index is the one that the leader lacks', () => {
  expect(conflictOf(recordingOfBug('truncates-always'))!.index).toBe(2);
});

test('a peer that throws at startup has no conflict', () => {
  const init = (): never => {
    throw new Error('no');
  };
  const conflict = conflictOf(new Recording({ ...raft, init }, scheduleOf(['calm', 1, 3])));
  expect(conflict).toMatchObject({ earlier: null, misstep: null, cause: 0 });
});

ciTest.each(['portfolio', 'modern'])(
  'no step of a correct Raft is reported as a deviation: %s',
  (scenario) => {
    for (let seed = 1; seed <= sized(10); seed++) {
      const recording = recordingOf([scenario, seed, 3 + (seed % 3)]);
      expect(conflictOf(recording)).toBeNull();
      const steps = new Steps(recording);
      expect(steps.all.flatMap((step) => findDeviation(steps, step) ?? [])).toEqual([]);
    }
  },
);

test('a report lists the first suspect, and further ones only with evidence', () => {
  const suspects = ['noticed', 'compared', 'rewrote-entries'].map((kind, event) => {
    return { event, node: 1, kind, text: kind };
  });
  expect(describeSuspects({ misstep: null, suspects })).toEqual([
    ['Noticed', '#0: noticed'],
    ['Suspect', '#2: rewrote-entries'],
  ]);
});
