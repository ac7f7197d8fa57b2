import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { writeFakeResult } from '../../../campaign/history/testing.ts';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { describeBound, compact } from './report.ts';
import { ciTest } from '../../../test/tiered-test.ts';

let folder: string;
let history: string;
beforeEach(() => {
  folder = temporaryFolder();
  history = join(folder, 'results');
});

const COMMIT = '4f2a91c0'.repeat(5);

test('reports nights without a violation', async () => {
  writeFakeResult(history, { date: '2026-03-01', first: 1, runs: 1_200_000, commit: COMMIT });
  writeFakeResult(history, {
    date: '2026-03-02',
    first: 1_200_001,
    runs: 2_000_000,
    commit: COMMIT,
  });
  const { code, out } = await run('trends', history);
  expect(code).toBe(0);
  expect(out.split('\n')).toEqual([
    'my-raft, scenario portfolio, 3 to 5 servers',
    '  no violation in 3,200,000 runs of 4f2a91c0: fewer than 1 run in 1,000,000',
    '  fails, with 95 % confidence',
    '',
    '         day      seeds  events  events/s  coverage  violations',
    '  2026-03-01  1,200,000   600 M    50.0 k    4 of 4           -',
    '  2026-03-02  2,000,000  1.00 G    50.0 k    4 of 4           -',
  ]);
});

test('excused violations are shown, and do not count as failures', async () => {
  writeFakeResult(history, { date: '2026-03-01', first: 1, runs: 100, commit: COMMIT, excused: 2 });
  const html = join(folder, 'a.html');
  const { out } = await run('trends', history, '--html', html);
  expect(out).toContain('no violation in 100 runs');
  for (const text of [out, readFileSync(html, 'utf8')])
    expect(text).toContain('2 violations excused');
});

test('reports failures, also as a page and as data', async () => {
  const failures = { '<b>Vote</b>': 40 };
  writeFakeResult(history, { date: '2026-03-01', first: 1, runs: 100, commit: COMMIT, failures });
  writeFakeResult(history, { date: '2026-03-02', first: 1, runs: 100, commit: 'bbbbbbb2' });
  const [html, json] = [join(folder, 'a.html'), join(folder, 'a.json')];
  const { code, out } = await run('trends', history, '--html', html, '--json', json);
  expect(code).toBe(0);
  expect(out).toContain('<b>Vote</b> (local): not seen since');
  expect(out).toContain('100 runs without it since bbbbbbb2; before, seen once in 40 runs');
  const page = readFileSync(html, 'utf8');
  expect(page).toContain('&lt;b&gt;Vote&lt;/b&gt;');
  expect(page).not.toMatch(/<b>Vote|<script|https?:/);
  const data = JSON.parse(readFileSync(json, 'utf8')) as Record<string, unknown>;
  expect(data).toMatchObject({
    format: 'raft-sim/trends',
    trends: [{ results: 2, failures: [{ took: 40, last: { seed: '40' }, gone: { runs: 100 } }] }],
  });
});

test('a point counts as unreached only if the history shows what it needs', async () => {
  // No other point proves that there are crashes, which `tail-lost` needs.
  writeFakeResult(history, {
    date: '2026-03-01',
    first: 1,
    runs: 9,
    missing: ['split-vote', 'tail-lost'],
  });
  const html = join(folder, 'a.html');
  expect((await run('trends', history, '--html', html)).out).toContain(' 2 of 3 ');
  const [table, note] = readFileSync(html, 'utf8').split('Perhaps not observable');
  expect([table, note].map((part) => part.match(/split-vote|tail-lost/g))).toEqual([
    ['split-vote'],
    ['tail-lost'],
  ]);
});

ciTest('reads the results of fuzz --since', async () => {
  await run('fuzz', '--scenario', 'canary@uniform', '--since', history, '--time', '50ms');
  const { code, out } = await run('trends', history);
  expect([code, out]).toEqual([0, expect.stringMatching(/violations? in \d+ runs? of /)]);
  const [, file] = /replay (\S+\.json)/.exec(out)!;
  expect((await run('replay', file!)).code).toBe(1);
});

test('an empty history is an error', async () => {
  const { code, err } = await run('trends', history);
  expect([code, err]).toEqual([3, expect.stringContaining('results of fuzz --since')]);
});

test.each([
  [0, '0'],
  [999, '999'],
  [999.7, '1.00 k'],
  [54_487, '54.5 k'],
  [99_960, '100 k'],
  [1_234_567_890, '1.23 G'],
])('%d is written as %s', (value, words) => {
  expect(compact(value)).toBe(words);
});

test('a bound is rounded conservatively', () => {
  const words = (bound: number): string => describeBound({ bound } as never);
  expect(words(1 / 167_999)).toBe('fewer than 1 run in 160,000 fails');
  expect(words(0.0501)).toBe('fewer than 1 run in 19 fails');
  expect(words(1)).toBe('up to all runs fail');
  expect(words(0.423)).toBe('fewer than 43 % of runs fail');
});
