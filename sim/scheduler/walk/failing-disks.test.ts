/** The odds are part of named scenarios, and are drawn too rarely for golden hashes to hold them. */
import { expect, test } from '@jest/globals';
import { FailingDisks } from './failing-disks.ts';

const TRIALS = 2_400;
const log = { snapshotIndex: 0, lastIndex: 0, lastTerm: 0 };
const view = { role: 'leader', term: 1, commitIndex: 0, log };

/** Each roll lands at the next of these fractions of its range. */
function loadedDice(...fractions) {
  return { below: (n) => Math.floor(n * fractions.shift()), happens: () => false };
}

test.each([
  ['at one choice in 40', false, [], 40],
  ['by an aimed walk at one in 3 of the other choices', true, [0.5], 3],
])('a server whose disk has failed is restarted %s', (_, isAimed, earlierRolls, odds) => {
  const moves = {
    world: { nodes: [{ id: 1, up: true, disk: { hasFailed: true, fault: null }, view }] },
    crash: () => 'crash',
    restart: () => 'restart',
  };
  const plans = Array.from({ length: TRIALS }, (_each, i) => {
    const disks = new FailingDisks(0, loadedDice(...earlierRolls, (i + 0.5) / TRIALS), isAimed);
    const first = disks.next(moves);
    return first === null ? [] : [[first, disks.next(moves)]];
  });
  expect(plans.flat()).toEqual(Array.from({ length: TRIALS / odds }, () => ['crash', 'restart']));
});
