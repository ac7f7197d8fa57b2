/** What a pass says about the regressions and the checks that it left out. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { CampaignReport } from '../../../project/config/reporter.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { fitLines } from '../../output/terminal.ts';
import { writeScaffold } from '../init/scaffold.ts';
import type { Template } from '../init/templates.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';
import { foundSeed } from '../../../test/found-seed.ts';

const FUZZ = 'fuzz --scenario calm@uniform --servers 3 --seeds 1..2 --jobs 1 --reporter json';

/** The rows of a campaign that passes, as pairs of label and text. */
async function rowsOf(cwd: string, ...flags: readonly string[]): Promise<(readonly string[])[]> {
  const { code, out } = await runInFolder([...FUZZ.split(' '), ...flags], { cwd });
  expect(code).toBe(0);
  return [...(JSON.parse(out) as CampaignReport).facts!];
}

test('each peer whose regressions are skipped is named, with their number', async () => {
  const cwd = temporaryFolder();
  const saved = readFileSync('scenarios/regressions/two-votes-in-a-term.json', 'utf8');
  mkdirSync(join(cwd, 'scenarios/regressions'), { recursive: true });
  for (const [at, file] of ['a.ts#one', 'b.ts', 'a.ts#one'].entries()) {
    const peer = JSON.stringify({ name: 'mine', file, code: '0123456789abcdef' });
    const text = saved.replace('{"name":"raft"}', peer);
    writeFileSync(join(cwd, `scenarios/regressions/${at}.json`), text);
  }
  writeFileSync(join(cwd, 'c.ts'), "export { raft as default } from 'raft-sim';");
  expect((await rowsOf(cwd, '--peer', 'c.ts')).filter(([label]) => label === 'Skipped')).toEqual([
    ['Skipped', expect.stringMatching(/^2 .*\(a\.ts#one\).*--peer/)],
    ['Skipped', expect.stringMatching(/^1 .*\(b\.ts\).*--peer/)],
  ]);
});

/** Returns the console's summary of a campaign that passes, after checking that it is short. */
async function passOf(cwd: string, flags: string): Promise<string> {
  const { code, out } = await runInFolder(`fuzz --jobs 1 ${flags}`.split(' '), { cwd });
  expect([code, out]).toEqual([0, expect.stringContaining('PASS')]);
  const rows = out.trimEnd().replaceAll(/\n {13,}/g, ' ');
  expect(fitLines(rows, 100).split('\n').length).toBeLessThanOrEqual(8);
  return rows;
}

function project(template: Template): string {
  const cwd = temporaryFolder();
  writeScaffold(template, cwd);
  return cwd;
}

function replaceIn(cwd: string, file: string, old: string | RegExp, replacement: string): void {
  const text = readFileSync(join(cwd, file), 'utf8');
  expect(text).toMatch(old);
  writeFileSync(join(cwd, file), text.replace(old, replacement));
}

const CALM = '--scenario calm@uniform --servers 3 --seeds 1..2';

test('a pass names what the peer does not declare, and how to declare it', async () => {
  const cwd = temporaryFolder();
  writeFileSync(
    join(cwd, 'peer.ts'),
    `import { modernRaft, raft } from 'raft-sim/raft';
    export const modern = { ...modernRaft, name: 'mine' };
    export const full = { ...raft, name: 'mine', rules: [] };
    export const bare = { ...full, claims: undefined };`,
  );
  expect(await passOf(cwd, `${CALM} --peer peer.ts#bare`)).toMatch(
    /Not tested claims .*Vote Once.*Effect Ordering.*\n +Remedy .*`claims`/,
  );
  expect(await passOf(cwd, `${CALM} --peer peer.ts#full`)).toMatch(
    /Not tested reads, membership changes \(not in `inputs`\).*\n +Remedy .*`callReturned`.*`acknowledges/,
  );
  expect(await passOf(cwd, `${CALM} --peer peer.ts#modern`)).not.toContain('`inputs`');
});

test('a pass says when only long runs reached snapshots', async () => {
  const cwd = project('class');
  // The last of these seeds always begins with a long log.
  const flags = '--seeds 71..80 --servers 3';
  expect(await passOf(project('class'), flags)).not.toContain('long runs');
  replaceIn(cwd, 'raft.ts', 'EVERY = 20', 'EVERY = 200');
  expect(await passOf(cwd, flags)).toMatch(
    /Not tested snapshots \(only in long runs.*\n +Remedy +lower the snapshot threshold/,
  );
});

test.each([
  ['class', 'raft.ts'],
  ['wasm', 'raft.wasm'],
  ['process', 'raft.py'],
] as const)("a pass of the template %s says that %s is not the user's", async (template, file) => {
  expect(await passOf(project(template), '--seeds 1..4')).toContain(
    `Not tested your Raft (${file} `,
  );
});

test('a repaired pure template disables no check, and names one that its user disables', async () => {
  const cwd = project('pure');
  replaceIn(cwd, 'raft.ts', /\/\/ (const isFree.*)\n.*/, '$1');
  replaceIn(cwd, 'raft-sim.config.ts', /peer: raft/, "$&, without: ['Log Matching']");
  const out = await passOf(cwd, '--seeds 1..4');
  expect(out).toContain('Log Matching (disabled)');
  expect(out).not.toContain('Liveness');
  expect(out).not.toContain('your Raft');
});

test.each([[[]], [['--verbose']]])(
  'a strict pass with %j names the checks and rules that are off',
  async (flags) => {
    const cwd = project('pure');
    replaceIn(cwd, 'raft.ts', /\/\/ (const isFree.*)\n.*/, '$1');
    replaceIn(cwd, 'peer.ts', /rules: .*/, '');
    replaceIn(
      cwd,
      'raft-sim.config.ts',
      /peer: raft/,
      "$&, without: ['Accepted Entries', 'Vote Once']",
    );
    const args = [
      ...'fuzz --jobs 1 --strict --scenario calm --servers 3 --seeds 1..2'.split(' '),
      ...flags,
    ];
    const { code, out } = await runInFolder(args, { cwd });
    const text = out.replaceAll(/\s+/g, ' ');
    expect(text).toContain('Vote Once, Accepted Entries (disabled)');
    expect(text).toContain('Voter Keeps Timer (not in `rules`)');
    expect(code).toBe(0);
  },
);

test.each([
  ['class', 'peer.ts'],
  ['class', 'store-peer.ts'],
  ['class', 'wal-peer.ts'],
  ['pure', 'peer.ts'],
  ['wasm', 'raft.ts'],
  ['process', 'raft.ts'],
] as const)('the template %s evaluates Voter Keeps Timer in %s', async (template, file) => {
  const args = `${FUZZ} --peer ${file}`.split(' ');
  const { out } = await runInFolder(args, { cwd: project(template) });
  const { checks } = JSON.parse(out) as CampaignReport;
  expect(checks.find(({ name }) => name === 'Voter Keeps Timer')?.times).toBeGreaterThan(0);
});

test('dropped power losses are named', async () => {
  const cwd = project('class');
  replaceIn(cwd, 'wal.ts', /await \S+\.sync\(\);/g, '');
  replaceIn(cwd, 'wal-peer.ts', /files: '\w+'/g, "files: 'kill'");
  const out = await passOf(cwd, `${CALM} --peer wal-peer.ts`);
  expect(out).toMatch(/Not tested .*power loss.*\n +Remedy .*files: 'power'/);
  expect(out).toContain('messages during a start');
});

test('the checks that a class loses are named, with what `show` lacks', async () => {
  const cwd = project('class');
  replaceIn(cwd, 'adapter.ts', /, matchIndex/g, '');
  expect(await passOf(cwd, CALM)).toMatch(/Not tested .*Match.*\n +Remedy .*`matchIndex`/);
});

test('a late commit that an unrelated timer excuses is named, and the remedy finds it', async () => {
  const cwd = project('class');
  replaceIn(cwd, 'raft.ts', 'async start(): Promise<void> {', '$& setInterval(() => {}, 10_000);');
  const correct = readFileSync(join(cwd, 'raft.ts'), 'utf8');
  replaceIn(
    cwd,
    'raft.ts',
    'index > this.commitIndex; index--',
    'index > this.commitIndex; index = 0',
  );
  const fuzz = (seed, ...more) =>
    runInFolder([...`fuzz --jobs 1 --no-shrink --servers 3 --seeds ${seed}`.split(' '), ...more], {
      cwd,
    });
  const needsRemedy = async (seed) => {
    const { code, out } = await fuzz(seed);
    return (
      code === 0 &&
      out.includes('Commit Keeps Up') &&
      (await fuzz(seed, '--with', 'Commit Progress')).code === 1
    );
  };
  const flags = `--seeds ${await foundSeed('an excused late commit', 1_000, needsRemedy)} --servers 3`;
  expect(await passOf(cwd, flags)).toMatch(/Not tested .*Commit Keeps Up.*\n.*'Commit Progress'/);
  writeFileSync(join(cwd, 'raft.ts'), correct);
  expect(await passOf(cwd, flags)).not.toContain('Commit Keeps Up');
});
