/** Checks the golden hashes in a fresh process, and on an engine without Node's globals. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { quickJs } from './engines.ts';
import { readGolden } from './golden.ts';
import { GUEST_RUNS } from './guests.ts';
import { GOLDEN_RUNS, goldenEvents } from './runs.ts';

const script = fileURLToPath(new URL('golden.ts', import.meta.url));

test('the golden hashes are reproduced in a fresh process', async () => {
  const all = GOLDEN_RUNS.length + GUEST_RUNS.length;
  const output = await new Promise<string>((resolve, reject) => {
    execFile(process.execPath, ['--import', 'tsx', script], (error, stdout) =>
      error === null ? resolve(stdout) : reject(new Error(stdout, { cause: error })),
    );
  });
  expect(output).toContain(`${all} of ${all} golden hashes agree`);
});

test('an engine without a console shrinks and records a run', async () => {
  const run = 'bug-term-not-saved 3 shrunk';
  const engine = await quickJs();
  expect(await engine.hash(run)).toBe(readGolden()[run]);
  expect(engine.events(run)).toEqual(goldenEvents(run));
});
