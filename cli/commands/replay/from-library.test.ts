/** `replay` with the files and the seeds that a user takes from a test. */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { Cluster } from '../../../api/cluster/index.ts';
import { recordSchedule } from '../../../api/property/index.ts';
import { raft } from '../../../raft/index.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { FAST_CHECK_HINT } from '../../options/target.ts';

test.each([
  ['the built-in Raft', raft, 0],
  ['a planted bug', scenarioNamed('bug-early-vote')!.peer, 1],
])("a Cluster's run repeats with %s", async (_, peer, exitCode) => {
  const cluster = new Cluster(raft, { servers: 3 });
  cluster.elect(1);
  const path = join(temporaryFolder(), 'run.json');
  recordSchedule(path, peer, cluster.schedule());
  expect(await run('replay', path)).toMatchObject({
    code: exitCode,
    out: expect.stringContaining('reproduced: the same events'),
  });
});

test.each([
  ['-1873645', 2, true],
  ['5', 0, true],
  ['adaptive-5:5', 0, false],
])("%s exits with %i, and may be fast-check's seed: %p", async (seed, exitCode, hasHint) => {
  const { code, printed } = await run('replay', seed);
  expect([code, printed.replaceAll(/\s+/g, ' ').includes(FAST_CHECK_HINT)]).toEqual([
    exitCode,
    hasHint,
  ]);
});
