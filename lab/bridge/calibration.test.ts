import { expect, test } from '@jest/globals';
import type { GuestInput, GuestOutput, Solution } from '../api/guest.ts';
import { JSON_SNAPSHOTS } from '../harness/services.ts';
import { calibrate } from './calibration.ts';
import { checksLostTo } from '../../sim/check/invariants/index.ts';

function solutionThat(run: (input: GuestInput) => readonly GuestOutput[]): Solution {
  const guest = { nextUs: Infinity, status: { term: 0, isLeader: false }, run };
  const edition = { tests: [] };
  return { fields: {}, edition, snapshots: JSON_SNAPSHOTS, create: () => guest } as never;
}

test('a check that is off because the trial run failed says how it failed', () => {
  const idle = calibrate(solutionThat(() => []));
  expect(checksLostTo(idle.hidden)).toMatchObject({
    'Leader Completeness': 'in a trial run, no leader was elected',
  });
  const { warnings } = calibrate(
    solutionThat(() => {
      throw new RangeError('index out of range');
    }),
  );
  expect(warnings).toEqual([
    expect.stringMatching(/^cannot check Leader Completeness.*RangeError: index out of range$/),
    expect.stringMatching(/^Restart Truth checks the term but not the vote.*RangeError/),
  ]);
});

test('a reading that the user has turned off causes no warning', () => {
  const fields = { log: false, votedFor: false } as const;
  expect(calibrate({ ...solutionThat(() => []), fields }).warnings).toEqual([]);
});
