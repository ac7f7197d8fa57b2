/** LeaseGuard (arXiv 2512.15659) stays correct in the runs that find its planted bugs. */
import { expect, test } from '@jest/globals';
import { guardedRaft } from '../raft/index.ts';
import { runSchedule } from '../sim/run.ts';
import { run } from '../test/command-line.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { sized } from '../test/tier.ts';
import { LONG_LEASES } from './bugs/clocks.ts';
import { withUnevenLeases } from './recipes/uneven-leases.ts';

test.each([
  ['the same', guardedRaft],
  ['different', withUnevenLeases(guardedRaft)],
])('no read is stale when servers have %s leases', (_, peer) => {
  for (let low = 1; low <= sized(3); low++) {
    const seed = { high: 0, low };
    const { violation } = runSchedule(peer, {
      scenario: 'early',
      seed,
      ...LONG_LEASES.draw(seed, 3),
    });
    expect([low, violation]).toEqual([low, null]);
  }
});

test("a report gives the scenario's size and offers to shrink a run that must be timed", async () => {
  const args = [
    '--scenario',
    'bug-read-in-limbo',
    '--seeds',
    '1..1',
    '--no-shrink',
    '--failures',
    temporaryFolder(),
  ];
  const { out } = await run('fuzz', ...args, '--verbose');
  expect(out).toContain('Scenario bug-read-in-limbo, 3 servers');
  expect(out).toContain('  Replay  ');
  expect(out).toContain('  Shrink  ');
});
