/** Tests of what only a real process has: standard input, a small heap and the watchdog. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { jsonLines, SHAPES, writesThenRead } from '../../../linearizability/testing/files.ts';
import { MAIN, runProgramAlone } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { sized } from '../../../test/tier.ts';

const folder = temporaryFolder();

function checkWithHeap(heapMb: number, input: string, path = '-'): SpawnSyncReturns<string> {
  const args = [`--max-old-space-size=${heapMb}`, MAIN, 'check-history', path];
  return spawnSync(process.execPath, args, { input, encoding: 'utf8', cwd: folder });
}

test('reads standard input', () => {
  const { status, stdout } = checkWithHeap(512, writesThenRead(['1', '2'], '1'));
  expect([status, stdout]).toEqual([1, expect.stringContaining('lines 5-6')]);
});

test.each([
  ['20,000 keys', () => SHAPES.keys(20_000)],
  ['one operation that spans all others', () => SHAPES.longCas(sized(50_000))],
])('decides %s with a heap of 512 MB', (_name, events) => {
  expect(checkWithHeap(512, jsonLines(events()))).toMatchObject({ status: 0, stderr: '' });
});

test('rejects a file that is too large for the heap, without reading it', () => {
  const path = join(folder, 'large.edn');
  writeFileSync(path, '');
  truncateSync(path, 200 * 1024 * 1024);
  const { status, stderr } = checkWithHeap(512, '', path);
  expect([status, stderr]).toEqual([
    3,
    expect.stringMatching(/E_TOO_LARGE.*\n.*max-old-space-size/),
  ]);
});

test.each([
  ['events', '0 :invoke :write 1\n0 :ok :write 1\n'.repeat(2_000_000)],
  [
    'values',
    `{:process 0 :type :invoke :f :write :value [${'{}'.repeat(100_000)}]} {:process 0 :type :ok}`.repeat(
      300,
    ),
  ],
])('rejects more %s than a heap of 512 MB holds', (_name, text) => {
  const { status, stderr } = checkWithHeap(512, text);
  expect([status, stderr]).toEqual([3, expect.stringContaining('E_TOO_LARGE')]);
});

test('does not take a long search for a hang of the code under test', async () => {
  const path = join(folder, 'crowd.jsonl');
  writeFileSync(path, jsonLines(SHAPES.crowd(50)));
  const args = ['check-history', path, '--patience', '1s', '--steps', '100000000'];
  const { code, out, err } = await runProgramAlone(args, { fromSources: true });
  expect([code, out, err]).toEqual([5, expect.stringContaining('UNKNOWN'), '']);
});
