/** A file of an earlier version opens even if its runs no longer repeat, as after a change of an adapter. */
import { run, type Outcome } from '../command-line.ts';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { packageVersion } from '../../project/files/package-version.ts';
import { parseTrace } from '../../record/exports/trace/parse.ts';
import { printTrace } from '../../record/exports/trace/print.ts';
import { edit } from '../journals.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { ciTest } from '../tiered-test.ts';

const STORED = 'test/compatibility/stored';
const OTHER = '0'.repeat(16);

type Change = readonly [field: string, value: unknown];

/** Copies stored results, with `changes` in each journal. */
function changed(name: string, ...changes: readonly Change[]): string {
  const folder = temporaryFolder();
  cpSync(join(STORED, name), folder, { recursive: true });
  for (const file of readdirSync(folder).filter((each) => each.endsWith('.journal'))) {
    for (const [field, value] of changes) edit(join(folder, file), field.split('.'), value);
  }
  return folder;
}

function expectOutcome({ code, printed }: Outcome, exitCode: number, words: RegExp): void {
  expect([code, printed.replaceAll(/\s+/g, ' ')]).toEqual([exitCode, expect.stringMatching(words)]);
}

const OTHER_RUN: Change = ['done.firstHash', OTHER];
const OTHER_ADAPTER: Change = ['inputs.hosted code', OTHER];

test.each<[string, Change, number, RegExp]>([
  ['57d5cfd6/shards/fuzz', OTHER_RUN, 1, /Stored results.*Failure Vote Once.*raft-sim 0\.4\.0/],
  ['cd654d90/shards/coverage', OTHER_ADAPTER, 6, /Stored results.* 4 runs, 0 violations/],
  ['cd654d90/shards/lab', OTHER_ADAPTER, 6, /Stored results.*TestInitialElection2A/],
])('merge prints what %s has stored, and never passes', async (name, change, code, words) => {
  expectOutcome(await run('merge', changed(name, change)), code, words);
});

test('the verdict of stored crash points counts every run that failed', async () => {
  const found = [{ point: 0, signature: OTHER }];
  const folder = changed('a072b775/shards/crash-points', ['done.found', found], ['done.failed', 3]);
  expectOutcome(await run('merge', folder), 1, /Stored results.*VIOLATED: 3 runs/);
});

test('results of this version that no longer repeat are still refused', async () => {
  const folder = changed('0.6.0/shards/fuzz', OTHER_RUN, ['engine.version', packageVersion()]);
  expectOutcome(await run('merge', folder), 4, /E_DIVERGED/);
});

test('results of an earlier version and another peer are still refused', async () => {
  const folder = changed('cd654d90/shards/coverage', ['peer.code', OTHER]);
  expect((await run('merge', folder)).printed).toMatch(/E_(?:SCHEMA|DIVERGED)/);
});

ciTest('an interrupted campaign starts over, although its adapter has changed', async () => {
  const killed: readonly Change[] = [
    ['ended', false],
    ['owner.pid', 2 ** 31],
  ];
  const folder = changed('0.5.0/shards/fuzz', OTHER_ADAPTER, ...killed);
  const flags = ['--no-shrink', '--regressions', temporaryFolder(), '--failures', folder];
  expectOutcome(await run('fuzz', '--resume', ...flags), 1, /again from its first seed/);
});

test.each<[string, number, RegExp]>([
  ['0.5.0', 0, /is from version 0\.5\.0.* stored events, without a replay/],
  [packageVersion(), 4, /E_DIVERGED/],
])(
  'a trace of %s whose run differs is exported with exit code %i',
  async (version, code, words) => {
    const path = join(temporaryFolder(), 'other.jsonl');
    const trace = parseTrace(readFileSync(`${STORED}/cd654d90/shrunk.trace.jsonl`, 'utf8'), path);
    const header = { ...trace.header, engine: { ...trace.header.engine, version } };
    const events = trace.events.with(0, { ...trace.events[0]!, hash: OTHER });
    writeFileSync(path, printTrace({ ...trace, header, events }));
    expectOutcome(await run('export', 'mermaid', path), code, words);
  },
);
