/** A leader that searches a long log slowly is excused, and one that never finds its end is not. */
import { expect, test } from '@jest/globals';
import { ASYNC_CLASS, hostEdited, runSeeds } from '../../../host/class/testing.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { followSearches } from './backtracking.ts';

/** Runs a seed in which a new leader is over 150 entries ahead of a follower when the faults stop. */
async function runWith(nextIndex, describe) {
  const peer = await hostEdited(temporaryFolder(), ASYNC_CLASS, [
    ['Math.max(match + 1, Math.min(prevLogIndex, lastIndex + 1))', nextIndex],
    ['SNAPSHOT_EVERY = 20', 'SNAPSHOT_EVERY = Infinity'],
    [
      '    await this.append(null);',
      `const noOps = Array.from({ length: 150 }, () => ({ term: this.term, command: null }));
      await this.store(noOps, this.lastIndex + 1);
      await this.append(null);`,
    ],
  ]);
  return runSeeds({ ...peer, describe }, 29, 29, 'adaptive-2')[0];
}

ciTest(
  'a leader may step back by one index per heartbeat, although no trace shows it',
  async () => {
    const { violation, recovery } = await runWith('Math.max(match + 1, prevLogIndex)', () => '');
    expect(violation).toBeNull();
    expect(recovery).toBe('legitimately stuck');
  },
);

ciTest.each([
  ['never steps back', 'Math.max(match + 1, prevLogIndex + 1)'],
  ['stops after ten steps', 'Math.max(match + 1, prevLogIndex, this.lastIndex - 10)'],
  [
    'starts again after ten steps',
    'success ? match + 1 : prevLogIndex > this.lastIndex - 10 ? prevLogIndex : this.lastIndex + 1',
  ],
])('a leader that %s fails', async (_, nextIndex) => {
  let calls = 0;
  const { violation } = await runWith(nextIndex, () => `prev ${150 - Math.floor(calls++ / 4)}`);
  expect(violation?.property).toBe('Liveness After Heal');
});

/** Counts the steps back in 400 appends, which `appendAt` makes from a number that falls from 500. */
function stepsIn(appendAt, nextIndexAt = () => undefined) {
  let searches = {};
  for (let n = 500; n > 100; n--) {
    const progress = [null, null, { matchIndex: 0, nextIndex: nextIndexAt(n) }];
    const leader = { role: 'leader', term: 2, log: { lastIndex: 600, lastTerm: 2 }, progress };
    const world = {
      nowUs: 500 - n,
      config: { raft: { electionTimeoutMaxUs: 1 } },
      peer: { meanings: ['append'] },
      nodes: [null, { view: leader }, { view: { log: { lastIndex: 5, lastTerm: 1 } } }],
    };
    searches = followSearches(world, searches, { from: 1, to: 2, kind: 0, message: appendAt(n) });
  }
  return searches[2].steps;
}

test.each([
  ['a nested bigint', (n) => ({ prev: { index: BigInt(n) } })],
  ['any field', (n) => ({ prevTerm: 1, at: n })],
  ['a tuple', (n) => ({ args: [2, 1, n] })],
  ['JSON', (n) => ({ body: JSON.stringify({ entries: Array(600 - n).fill(2), at: n }) })],
  ['JSON as bytes', (n) => ({ body: Buffer.from(JSON.stringify([2, n])) })],
  ['little-endian bytes', (n) => ({ body: Uint32Array.of(2, n) })],
  ['big-endian bytes', (n) => ({ body: Uint8Array.of(2, n >> 8, n, 9) })],
  ['a varint', (n) => ({ body: Uint8Array.of(8, ...(n < 128 ? [n] : [n | 128, n >> 7]), 16) })],
])('a search shows in %s, even if the leader pipelines', (_, appendAt) => {
  expect(stepsIn(appendAt, () => 601)).toBe(398);
  expect(stepsIn(() => appendAt(300))).toBe(0);
});

test("a search shows in the leader's next index if its appends are unreadable", () => {
  expect(
    stepsIn(
      () => ({}),
      (n) => n,
    ),
  ).toBe(398);
});

test('an unrelated number that falls is no search', () => {
  expect(stepsIn((credit) => ({ prev_log_index: 550, credit }))).toBe(0);
  expect(
    stepsIn(
      (credit) => ({ at: 550, credit }),
      () => 551,
    ),
  ).toBe(0);
});
