import { expect, test } from '@jest/globals';
import { buildScene } from '../diagram/scene.ts';
import { fakeRun } from '../testing/fake-run.ts';
import { outlineViolation, rangeStats } from './summary.ts';

/**
 * Event k elects n1 in term 8 (k + 1). Events 0 and 8 conflict; odd events are in no causal past.
 */
const { run, lanes, hueOf, landmarks } = buildScene(
  fakeRun({
    servers: 1,
    events: Array.from({ length: 10 }, () => ({ node: 1 })),
    messages: [{ sentIn: 1 }, { sentIn: 2, outcome: 'lost' }, { sentIn: 3 }, { sentIn: 4 }],
    serverAt: (_, position) => ({ role: position > 0 ? 'leader' : 'follower', term: 8 * position }),
    isBefore: (early) => early % 2 === 0,
    conflict: {
      earlier: { event: 0, node: 1, text: '' },
      later: { event: 8, node: 1, text: '' },
      misstep: null,
      suspects: [],
      cause: 8,
      detection: 9,
      index: null,
    },
  }),
);

test('successive leaders differ in hue, and so do the two of a conflict', () => {
  expect(new Set([8, 16, 24, 32].map(hueOf)).size).toBe(4);
  expect(hueOf(72)).not.toBe(hueOf(8));
});

test('the outline has the landmarks that led to the conflict, and no others', () => {
  expect(outlineViolation(run, landmarks).map(({ event }) => event)).toEqual([0, 2, 4, 6, 8]);
});

test('a range includes both its ends', () => {
  expect(rangeStats(run, lanes, [2, 3])).toMatchObject({
    leaders: [{ event: 2 }, { event: 3 }],
    sent: 2,
    lost: 1,
    durationUs: 1_000,
  });
});
