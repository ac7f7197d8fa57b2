/** `fuzz --last-failed`, and the commands that take the newest failure. */
import { cpSync, existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, test } from '@jest/globals';
import type { CampaignReport } from '../../../project/config/reporter.ts';
import { foundRun } from '../../../test/found-seed.ts';
import { type Ended } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { FAULTY, FEW_SEEDS, Project, REPAIRED } from '../../watch/testing.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const project = new Project({ 'raft.ts': FAULTY, 'other.ts': REPAIRED });
const state = project.env.XDG_STATE_HOME;
const copies = [project.cwd, state].map((folder) => [folder, temporaryFolder()] as const);
const run = (...args: string[]): Promise<Ended> => runInFolder(args, project);
let first: CampaignReport;

async function fuzz(
  ...args: string[]
): Promise<Ended & { report: CampaignReport; statuses: string[] }> {
  const ended = await run(
    ...FEW_SEEDS,
    '--peer',
    'raft.ts',
    '--reporter',
    'console',
    '--reporter',
    'json=report.json',
    ...args,
  );
  const statuses = ended.out.match(/(?<=^Last failure )[a-z ]+/gm) ?? [];
  return { ...ended, statuses, report: JSON.parse(project.read('report.json')) as CampaignReport };
}

const again = (...args: string[]): ReturnType<typeof fuzz> =>
  fuzz('--last-failed', '--no-shrink', ...args);
const remove = (name: string): void => rmSync(join(project.cwd, name), { recursive: true });

beforeAll(async () => {
  first = (await fuzz()).report;
  for (const [folder, copy] of copies) cpSync(folder, copy, { recursive: true });
});

beforeEach(() => {
  for (const [folder, copy] of copies) {
    rmSync(folder, { recursive: true });
    cpSync(copy, folder, { recursive: true });
  }
});

test('a shrunk failure that still fails is reported before any seed, and only once', async () => {
  const { code, statuses, report } = await fuzz('--last-failed');
  expect([code, statuses, report.seeds]).toEqual([1, ['still fails'], null]);
  expect(report.failures[0]!.events).toBeLessThan(first.failures[0]!.events);
  const more = await again('--max-failures', '5');
  expect([more.statuses, more.report.hash]).toEqual([['still fails'], first.hash]);
  expect(more.report.failures.filter(({ seed }) => seed === first.failures[0]!.seed)).toHaveLength(
    1,
  );
});

test('a failure is not gone while its original run fails', async () => {
  const { report: original } = await foundRun(
    'a second vote in a later term that shrinks to the first',
    100,
    (seed) => {
      for (const folder of [join(project.cwd, 'failures'), state])
        rmSync(folder, { recursive: true, force: true });
      return fuzz('--seeds', `${seed}..${seed}`);
    },
    ({ report: { failures }, out }) =>
      /in term (?!1\b)/.test(failures[0]?.message ?? '') && /Violation .* in term 1\b/.test(out),
  );
  project.write(
    'raft.ts',
    REPAIRED.replace('const isFree = [', 'const isFree = state.term > 1 || ['),
  );
  const { statuses, report } = await again();
  expect([statuses, report.failures[0]!.hash]).toEqual([
    ['still fails'],
    original.failures[0]!.hash,
  ]);
});

test('after a fix all seeds run, and the failure can still be saved', async () => {
  project.write('raft.ts', REPAIRED);
  const [fixed, next] = [await again(), await again()];
  expect([fixed.code, fixed.statuses, next.statuses]).toEqual([0, ['gone'], []]);
  expect(fixed.report).toMatchObject({ hash: next.report.hash, counts: { runs: 4 } });
  expect((await run('save', '--as', 'two-votes')).code).toBe(0);
  expect(existsSync(join(project.cwd, 'scenarios/regressions/two-votes.json'))).toBe(true);
});

test.each([
  [
    'a message is renamed',
    () => project.write('raft.ts', FAULTY.replaceAll('RequestVote', 'Canvass')),
  ],
  ['its files are deleted', () => remove('failures')],
])('if %s, the failure still fails by its seed', async (_, change) => {
  change();
  const { code, statuses, report } = await again('--seeds', '100..103');
  expect([code, statuses, report.failures[0]!.seed]).toEqual([
    1,
    ['still fails'],
    first.failures[0]!.seed,
  ]);
});

test('an unshrunk timed run is replayed too', async () => {
  remove('failures');
  await fuzz('--scenario', 'chaos', '--seeds', '1..100', '--no-shrink');
  expect(await again()).toMatchObject({ code: 1, statuses: ['still fails'] });
});

test('a failure that has become known is not reported again', async () => {
  const { statuses, report } = await again('--known', 'failures/.shrunk');
  expect([statuses, report.failures]).toEqual([['known'], []]);
});

test('another peer has its own record, and a damaged one is named', async () => {
  remove('failures');
  expect(await again('--peer', 'other.ts')).toMatchObject({ code: 0, statuses: [] });
  const name = readdirSync(state, { recursive: true, encoding: 'utf8' }).find((each) =>
    each.endsWith('.json'),
  )!;
  writeFileSync(join(state, name), '{');
  expect(await again()).toMatchObject({
    code: 1,
    statuses: [],
    err: expect.stringContaining(name),
  });
});

test.each([
  [['replay'], 1],
  [['replay', '--peer', 'other.ts'], 0],
  [['step'], 0],
  [['explore', '--no-code'], 0],
])('%j takes the newest failure and names it', async (args, code) => {
  const shrunk = first.failures[0]!.file!.replace('failures/', 'failures/.shrunk/');
  expect(await run(...args)).toMatchObject({ code, err: expect.stringContaining(shrunk) });
});

test('the recorded options are printed as a shell would take them', async () => {
  expect((await run('replay')).err).toContain('.json --peer ');
});

test('without a record, a failure file does not load the peer that it names', async () => {
  rmSync(join(state, 'raft-sim'), { recursive: true });
  expect(await run('replay')).toMatchObject({ code: 3, err: expect.stringContaining('E_SCHEMA') });
  expect((await run('replay', '--peer', 'raft.ts')).code).toBe(1);
  remove('failures');
  expect(await run('replay')).toMatchObject({ code: 2, err: expect.stringContaining('E_USAGE') });
});
