/** What `fuzz()` says about the user's code. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { ASYNC_CLASS, hostEdited } from '../host/class/testing.ts';
import { hostRaft } from '../host/host-raft.ts';
import { raft } from '../raft/index.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { ciTest } from '../test/tiered-test.ts';
import { fuzz, type FuzzResult } from './fuzz.ts';

const ONE_RUN = { scenario: 'calm@uniform', servers: 1, runs: 1 };
const [ADAPTER, RAFT] = ASYNC_CLASS.map((file) => readFileSync(file, 'utf8')) as [string, string];

const filesOf = ({ code }: FuzzResult): string[] => code.files.map(({ file }) => basename(file));
const unwrapped = ({ summary }: FuzzResult): string => summary.replaceAll(/\s+/g, ' ');

ciTest('measures a class without its adapter, and only in the runs of the campaign', async () => {
  // Three servers have voted for each other while the simulator learned the class.
  const result = fuzz(await hostEdited(temporaryFolder(), ASYNC_CLASS), ONE_RUN);
  expect(filesOf(result)).toEqual(['raft.ts']);
  expect(result.code.adapters.map((file) => basename(file))).toEqual(['adapter.ts']);
  const names = result.code.unreached.map(({ name }) => name);
  expect(names).toContain('onRequestVote');
  expect(names).not.toContain('campaign');
  expect(unwrapped(result)).toMatch(
    /Code \d\d% of \d+ lines in \S*raft\.ts ran Never ran \S*raft\.ts:\d+/,
  );
});

ciTest('measures an adapter that holds the Raft', async () => {
  const entry = join(temporaryFolder(), 'both.ts');
  writeFileSync(entry, RAFT + ADAPTER.replace(/^import .*raft\.ts';$/m, ''));
  const result = fuzz(await hostRaft({ entry }), ONE_RUN);
  expect(filesOf(result)).toEqual(['both.ts']);
  expect(result.code.unreached.map(({ name }) => name)).toContain('onRequestVote');
});

ciTest('says that a Raft in a package was not measured', async () => {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'node_modules/their-raft'), { recursive: true });
  writeFileSync(join(folder, 'node_modules/their-raft/index.ts'), RAFT);
  writeFileSync(join(folder, 'adapter.ts'), ADAPTER.replace('./raft.ts', 'their-raft'));
  const result = fuzz(await hostRaft({ entry: join(folder, 'adapter.ts') }), ONE_RUN);
  expect(unwrapped(result)).toContain('adapter.ts ran; not measured: the package their-raft');
});

test('says that a peer which the caller imported was not measured', () => {
  const result = fuzz(raft, ONE_RUN);
  expect(result.code).toMatchObject({ notMeasured: expect.any(String), lines: 0, unreached: [] });
  expect(result.summary).toContain('Code        not measured: ');
});
