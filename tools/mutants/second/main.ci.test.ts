/** Runs a small fixed sample of the second Raft's mutants and variants. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { readJournal } from './journal.ts';
import { Tester } from './tester.ts';
import { DEFAULT_SCENARIO } from '../../../scenarios/index.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const UNSAVED_VOTE = '6f6dad';
const UNCONFIRMED_READ = '54eff7';
const NO_HEARTBEATS = 'cd36dd';
const NO_COMPACTION = '493040';

function tool(...args: string[]): void {
  execFileSync(process.execPath, ['--import', 'tsx', 'tools/mutants/second/main.ts', ...args]);
}

test('harmful mutants fail, a harmless one passes, and the command line repeats a failure', async () => {
  const folder = temporaryFolder();
  const journal = join(folder, 'mutants.tsv');
  const ids = [UNSAVED_VOTE, UNCONFIRMED_READ, NO_HEARTBEATS, NO_COMPACTION];
  tool('mutants', journal, '--runs', '30', '--only', ids.join());
  const rows = [...readJournal(journal).values()];
  expect(rows.map((row) => [row.function, row.check])).toEqual([
    ['onVote', 'Effect Ordering'],
    ['isConfirmed', 'Read Quorum'],
    ['onHeartbeat', 'Liveness After Heal'],
    ['compact', ''],
  ]);

  tool('write', UNSAVED_VOTE, join(folder, 'mutant.ts'));
  const args = ['replay', rows[0]!.replay, '--peer', 'mutant.ts#second'];
  const { code, out } = await runInFolder(args, { cwd: folder });
  expect([code, out]).toEqual([1, expect.stringContaining('Effect Ordering')]);
});

test('legal variants pass, and a journal continues where it stopped', () => {
  const journal = join(temporaryFolder(), 'variants.tsv');
  const ids = ['timers-50x', 'ticks', 'pipelining', 'one-chunk-per-heartbeat', 'no-declarations'];
  const args = ['variants', journal, '--only', ids.join()];
  tool(...args, '--runs', '2', '--shard', '1/5');
  tool(...args, '--runs', '8');
  const rows = [...readJournal(journal).values()];
  expect(rows.map(({ id, passed }) => [id, passed])).toEqual(ids.map((id) => [id, '8']));
});

test('a peer that hangs is stopped', async () => {
  const tester = new Tester(500);
  const job = { code: 'for (;;);', scenario: DEFAULT_SCENARIO, seed: 1, skipped: 0, count: 1 };
  const { failure } = await tester.run(job).finally(() => tester.close());
  expect(failure).toMatchObject({ check: 'hang', kind: 'time' });
});
