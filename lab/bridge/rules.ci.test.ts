/** The lab's checks under their own names, and the files in which 0.15.0 has called them Effect Consistency. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { runProgramAlone } from '../../test/program.ts';

const PEER = resolve('lab/bridge/testing/zero-index.ts');
const STORED = JSON.parse(readFileSync('lab/bridge/testing/zero-index.json', 'utf8'));

/** Runs a command in a folder that holds the failure of 0.15.0 as `stored.json`, with these changes. */
async function cli(line, config = {}, file = {}) {
  const cwd = temporaryFolder();
  const stored = { ...STORED, ...file, config: { ...STORED.config, ...config } };
  writeFileSync(join(cwd, 'stored.json'), JSON.stringify(stored));
  const { code, out, err } = await runProgramAlone([...line.split(' '), '--peer', PEER], { cwd });
  return { code, text: `${out} ${err}`.replaceAll(/\s+/g, ' ') };
}

test('a stored Effect Consistency is reproduced by the check that it stands for', async () => {
  const { code, text } = await cli('replay stored.json');
  expect(code).toBe(1);
  expect(text).toMatch(/Start Index.*n1 returned index 0 from Start/);
  expect(text).toMatch(/(?<!NOT )reproduced/);
  expect(text).not.toContain('--without');
});

test('it still makes its failure known', async () => {
  const { text } = await cli('fuzz --known . --runs 3 --jobs 1');
  expect(text).toMatch(/Known .*Start Index/);
  expect(text).not.toMatch(/VIOLATION|now violates/);
});

test('it is adapted although the campaign disables another of the checks', async () => {
  const decisions = STORED.decisions.with(0, { ...STORED.decisions[0], node: 3 });
  const { text } = await cli(
    'fuzz --regressions . --runs 1 --jobs 1 --no-shrink',
    { without: ['Election Timer'] },
    { decisions, peer: { ...STORED.peer, file: PEER } },
  );
  expect(text).toContain('VIOLATION of Start Index (local) in regression stored');
});

test('a file of 0.15.0 that disables Effect Consistency keeps the checks disabled', async () => {
  const { text } = await cli('replay stored.json', { without: ['Effect Consistency'] });
  expect(text).not.toContain('returned index 0');
  expect(text).toMatch(/Start Index.*disabled/);
});

test('any other run without Effect Consistency has the checks, and says so', async () => {
  const current = { formatVersion: 15, expect: null };
  const { code, text } = await cli(
    'replay stored.json',
    { without: ['Effect Consistency'], checksVersion: undefined },
    current,
  );
  expect(code).toBe(1);
  expect(text).toContain('does not disable this check; add --without "Start Index"');
});

test('a solution brings the checks, which no other peer has', async () => {
  const { out } = await runProgramAlone(['list', 'invariants'], { cwd: temporaryFolder() });
  expect(out).not.toContain('Won Term');
  const { text } = await cli('fuzz --known . --runs 1 --jobs 1 --verbose');
  expect(text).toMatch(/Won Term.*Election Timer/);
});
