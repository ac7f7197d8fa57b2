/** Correct storages on files raise no false alarm, with power losses, snapshots and membership changes. */
import { basename } from 'node:path';
import { expect, test } from '@jest/globals';
import { MEMBERSHIP } from '../../test/guests/files/membership.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import { evaluationsOf, hostEdited, outcomeOf, runSeeds } from './testing.ts';

const CLASS = ['examples/class/wal-adapter.ts', 'examples/class/raft.ts'];
const SEEDS = sized({ check: 8, nightly: 3_000 });

test.each([
  ['an append log', 'examples/class/wal.ts'],
  ['a temporary file and a rename', 'test/guests/files/replaced.js'],
  ['segments', 'test/guests/files/segments.js'],
])(
  '%s passes',
  async (_, storage) => {
    const edits = [...MEMBERSHIP, ['EVERY = 20', 'EVERY = 6'], ['wal.ts', basename(storage)]];
    const options = { files: 'power', acknowledges: 'committed' };
    const peer = await hostEdited(temporaryFolder(), [...CLASS, storage], edits, options);
    const results = runSeeds(peer, 1, SEEDS, 'adaptive-2');
    expect([outcomeOf(results), results.length]).toEqual([null, SEEDS]);
    for (const check of ['Recovery Truth', 'Snapshot Configuration', 'One Change at a Time'])
      expect(evaluationsOf(results, check)).toBeGreaterThan(0);
  },
  SEEDS * 5_000,
);
