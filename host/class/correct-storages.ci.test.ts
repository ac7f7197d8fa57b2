/** Correct storages on files raise no false alarm, with power losses, snapshots and membership changes. */
import { basename } from 'node:path';
import { expect, test } from '@jest/globals';
import { MEMBERSHIP } from '../../test/guests/files/membership.ts';
import { hostWal } from '../../test/guests/files/mistakes.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import { evaluationsOf, hostEdited, outcomeOf, runSeeds } from './testing.ts';

const CLASS = ['examples/class/wal-adapter.ts', 'examples/class/raft.ts'];
const SEEDS = sized(8);

test.each([
  ['an append log', 'examples/class/wal.ts'],
  ['a temporary file and a rename', 'test/guests/files/replaced.js'],
  ['segments', 'test/guests/files/segments.js'],
])('%s passes', async (_, storage) => {
  const edits = [...MEMBERSHIP, ['EVERY = 20', 'EVERY = 6'], ['wal.ts', basename(storage)]];
  const options = { files: 'power', acknowledges: 'committed' };
  const peer = await hostEdited(temporaryFolder(), [...CLASS, storage], edits, options);
  const results = runSeeds(peer, 1, SEEDS);
  expect([outcomeOf(results), results.length]).toEqual([null, SEEDS]);
  for (const check of ['Recovery Truth', 'Snapshot Configuration', 'One Change at a Time'])
    expect(evaluationsOf(results, check)).toBeGreaterThan(0);
});

const FAULTY = { files: 'power', diskErrors: true, diskDamage: true };
const BATCHING = ['adapter', 'raft', 'storages'].map((name) => `test/guests/files/${name}.js`);

test.each(['the template', 'GroupCommit', 'Renamed', 'Segments'])(
  '%s passes with errors and damage, on one to five servers',
  async (name) => {
    const peer = await (name === 'the template'
      ? hostWal([], FAULTY)
      : hostEdited(temporaryFolder(), BATCHING, [], {
          ...FAULTY,
          options: { storage: { default: name } },
        }));
    for (let seed = 1; seed <= SEEDS; seed++)
      expect([seed, outcomeOf(runSeeds(peer, seed, seed, undefined, 1 + (seed % 5)))]).toEqual([
        seed,
        null,
      ]);
  },
);
