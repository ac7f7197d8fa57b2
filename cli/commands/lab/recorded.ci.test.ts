/** A lab failure of a class-based peer, opened by the commands that its report prints. */
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { type Ended } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const PEER = ['--peer', resolve('lab/examples/figure-2-raft.ts')];
const cwd = temporaryFolder();
let file: string;
let report: Ended;

function run(args: readonly string[]): Promise<Ended> {
  return runInFolder([...args, ...PEER], { cwd });
}

beforeAll(async () => {
  report = await run(['lab', 'TestPersist12C', '--seeds', '1..2']);
  file = join('failures', readdirSync(join(cwd, 'failures'))[0]!);
});

test('the report prints the commands', () => {
  expect(report.code).toBe(1);
  for (const command of ['replay', 'step', 'explore']) {
    expect(report.out).toContain(`${command} ${file}`);
  }
  expect(report.out).not.toContain(`shrink ${file}`);
});

test('replay reproduces it', async () => {
  const { code, out } = await run(['replay', file]);
  expect([code, out]).toEqual([1, expect.stringContaining('reproduced')]);
  const traced = await run(['replay', file, '--from', '80', '--to', '90']);
  expect(traced.out).toMatch(/^#8\d .* n2 +CRASHES/m);
});

test('step opens it at the violation', async () => {
  const { code, out } = await run(['step', file, '--at-cause']);
  expect([code, out]).toEqual([0, expect.stringContaining('VIOLATION of Vote Once')]);
});

test('explore and export write it', async () => {
  const page = await run(['explore', file, '--output', 'run.html']);
  expect([page.code, page.err.replace(/^warning: cannot check .*\n/, '')]).toEqual([0, '']);
  const diagram = await run(['export', 'mermaid', file, '--from', '0', '--to', '40']);
  expect([diagram.code, diagram.out]).toEqual([0, expect.stringContaining('sequenceDiagram')]);
});

test.each([['shrink'], ['save', '--as', 'mine']])('%s rejects it', async (...command) => {
  const { code, err } = await run([...command, file]);
  expect([code, err]).toEqual([2, expect.stringContaining('a run of the lab')]);
});
