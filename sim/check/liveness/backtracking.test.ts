/** A leader that searches a long log slowly is excused, and one that never finds its end is not. */
import { expect } from '@jest/globals';
import { ASYNC_CLASS, hostEdited, runSeeds } from '../../../host/class/testing.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest, nightlyTest } from '../../../test/tiered-test.ts';

/** Runs a seed in which a new leader is over 150 entries ahead of a follower when the faults stop. */
async function runWith(nextIndex) {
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
  return runSeeds(peer, 29, 29, 'adaptive-2')[0];
}

nightlyTest('a leader may step back by one index per heartbeat', async () => {
  const { violation, recovery } = await runWith('Math.max(match + 1, prevLogIndex)');
  expect(violation).toBeNull();
  expect(recovery).toBe('legitimately stuck');
});

ciTest.each([
  ['never steps back', 'Math.max(match + 1, prevLogIndex + 1)'],
  ['stops after ten steps', 'Math.max(match + 1, prevLogIndex, this.lastIndex - 10)'],
  [
    'starts again after ten steps',
    'success ? match + 1 : prevLogIndex > this.lastIndex - 10 ? prevLogIndex : this.lastIndex + 1',
  ],
])('a leader that %s fails', async (_, nextIndex) => {
  const { violation } = await runWith(nextIndex);
  expect(violation?.property).toBe('Liveness After Heal');
});
