/** What `merge`, `--resume` and `--since` do with the results of an earlier release. */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { edit } from '../../../test/journals.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const STORED = 'test/compatibility/stored';
const BY_RELEASE = /raft-sim 0\.15\.0 ran th/;

function copyOf(name: string, release = '58558b5f'): string {
  const folder = temporaryFolder();
  cpSync(join(STORED, release, name), folder, { recursive: true });
  return folder;
}

const filesIn = (folder: string, ending: string): string[] =>
  readdirSync(folder)
    .filter((name) => name.endsWith(ending))
    .map((name) => join(folder, name));
const contentsOf = (folder: string) =>
  [...filesIn(folder, '.json'), ...filesIn(folder, '.journal')].map((path) => [
    path,
    readFileSync(path, 'utf8'),
  ]);
const flat = (text: string): string => text.replaceAll(/\s+/g, ' ');

async function merged(folder: string) {
  const { code, out } = await run('merge', folder, '--no-shrink', '--reporter', 'json');
  return { code, report: JSON.parse(out) };
}

describe('merge', () => {
  test('takes a failure from its file and not from its seed, and changes nothing', async () => {
    const folder = copyOf('history');
    const [file] = filesIn(folder, '.json');
    // This scenario has the same peer, and gives the seed another run.
    edit(filesIn(folder, '.journal')[0]!, ['request', 'scenario'], 'canary@uniform');
    const before = contentsOf(folder);
    const { code, report } = await merged(folder);
    expect([code, report.baseline, report.summary]).toEqual([
      1,
      undefined,
      expect.stringMatching(BY_RELEASE),
    ]);
    const near = relative('.', file!);
    expect(report.failures).toMatchObject([
      { property: 'Vote Once', file: near, commands: { replay: expect.stringContaining(near) } },
    ]);
    expect(contentsOf(folder)).toEqual(before);
  });

  test.each<[string, (file: string) => void]>([
    ['is missing', (file) => rmSync(file)],
    ['passes', (file) => edit(file, ['decisions'], [])],
    ['violates another check', (file) => edit(file, ['expect', 'property'], 'Election Safety')],
  ])('prints and reports a stored failure whose file %s', async (_, spoil) => {
    const folder = copyOf('history');
    const [file] = filesIn(folder, '.json');
    spoil(file!);
    const { code, report } = await merged(folder);
    expect([code, report.verdict, report.failures]).toEqual([1, 'failed', []]);
    expect(report.problems.join()).toMatch(/Vote Once.*seed canary@macros:/);
  });

  ciTest.each(['coverage', 'crash-points', 'bugs'])('names the release of %s', async (kind) => {
    const { code, out } = await run('merge', copyOf(`shards/${kind}`));
    expect([code === 0 || code === 6, flat(out)]).toEqual([
      true,
      expect.stringMatching(BY_RELEASE),
    ]);
    expect(out).not.toContain('Stored results');
  });

  ciTest('takes the failures of crash points from their files', async () => {
    const folder = copyOf('shards/crash-points-failing');
    const files = filesIn(folder, '.json');
    const { code, out } = await run('merge', folder);
    expect([code, files.filter((file) => flat(out).includes(`replay ${file}`))]).toEqual([
      1,
      files,
    ]);
    rmSync(files[0]!);
    expect(await run('merge', folder)).toMatchObject({
      code: 1,
      out: expect.stringContaining('Stored results'),
    });
  });

  ciTest(
    'prints the results of a peer whose digest differs, but not for another peer',
    async () => {
      const cwd = copyOf('projects/pure');
      const peer = (name: string) => {
        const text = `import { raft } from 'raft-sim'; export default { ...raft, name: '${name}' };`;
        writeFileSync(join(cwd, 'other.ts'), text);
        return runInFolder(['merge', 'default', '--peer', 'other.ts'], { cwd });
      };
      // The file passes with this code.
      expect(await peer('my-raft')).toMatchObject({
        code: 1,
        out: expect.stringContaining('Stored results'),
      });
      expect(await peer('another')).toMatchObject({
        out: '',
        err: expect.stringContaining('--peer'),
      });
    },
  );

  ciTest('reports a failure of code whose digest differs, and passes no such result', async () => {
    const cwd = copyOf('history');
    const [path] = filesIn(cwd, '.journal');
    edit(path!, ['inputs'], { 'hosted code': '0123456789abcdef' });
    const args = 'merge . --no-shrink --reporter json'.split(' ');
    const merge = async () => JSON.parse((await runInFolder(args, { cwd })).out);
    expect(await merge()).toMatchObject({ exitCode: 1, failures: [{ file: expect.any(String) }] });
    for (const field of ['failures', 'failing']) edit(path!, ['done', field], []);
    edit(path!, ['done', 'furtherFailures'], 0);
    edit(path!, ['done', 'totals', 'violations'], 0);
    expect(await merge()).toMatchObject({ exitCode: 6 });
  });

  test('drops the retired fields of a journal, and refuses them in other places', async () => {
    const folder = copyOf('history');
    const [path] = filesIn(folder, '.journal');
    const known = { name: 'a', property: 'A', signature: '0'.repeat(16), identity: '1'.repeat(16) };
    edit(path!, ['request', 'known'], [{ ...known, mayBeFalseAlarm: true }]);
    edit(path!, ['request', 'formerKnown'], [known]);
    edit(path!, ['request', 'baselineRules'], { without: ['Leader Truth'] });
    edit(path!, ['request', 'rules'], { with: ['Uncorrected Checks'], checksVersion: 9 });
    edit(path!, ['done', 'totals', 'uncorrected'], 1);
    expect((await merged(folder)).report.failures).toHaveLength(1);
    edit(path!, ['done', 'uncorrected'], 1);
    expect((await run('merge', folder)).err).toContain('E_SCHEMA');
  });

  ciTest('keeps releases apart, and names each file that it cannot read', async () => {
    const folder = copyOf('history');
    const before = contentsOf(folder);
    await run('fuzz', '--scenario', 'calm', '--runs', '1', '--results', folder);
    expect(contentsOf(folder)).toEqual(expect.arrayContaining(before));
    const { err } = await run('merge', folder);
    expect(flat(err)).toMatch(/E_OTHER_ENGINE.*Merge old and new results separately/);
    const id = /(\w{8}) {2}fuzz, .*raft-sim 0\.15\.0/.exec(err)![1]!;
    writeFileSync(join(folder, 'torn.journal'), '{');
    expect(await run('merge', folder, '--campaign', id, '--no-shrink')).toMatchObject({
      code: 1,
      err: expect.stringContaining('torn.journal'),
    });
  });
});

test('the same command does not replace the result of another release', async () => {
  const folder = copyOf('fuzz', '0.15.0');
  const before = contentsOf(folder);
  const { request } = JSON.parse(before[0]![1]!);
  const { firstSeed, lastSeed, peersMin, peersMax, shard } = request;
  const args = `--seeds ${firstSeed}..${lastSeed} --servers ${peersMin}..${peersMax} --shard ${shard.index}/${shard.count}`;
  await run('fuzz', '--scenario', 'calm', ...args.split(' '), '--results', folder);
  const requests = contentsOf(folder).map(([, text]) => JSON.parse(text!).request);
  expect(requests).toEqual([request, request]);
});

describe('--resume', () => {
  test.each(['cb26ade', '58558b5f'])('prints a journal of %s and leaves it', async (release) => {
    const folder = copyOf('interrupted', release);
    const before = contentsOf(folder);
    const { code, out } = await run('fuzz', '--resume', '--failures', folder);
    expect([code, out, contentsOf(folder)]).toEqual([
      1,
      expect.stringContaining(filesIn(folder, '.json')[0]!),
      before,
    ]);
  });

  test.each([
    [undefined, 6],
    ['3', 1],
  ])('with no seed done and the announced seed %p exits with %i', async (announced, code) => {
    const [path] = filesIn(copyOf('fuzz', '0.15.0'), '.journal');
    edit(path!, ['done', 'lastSeed'], null);
    edit(path!, ['done', 'announcedSeed'], announced);
    expect((await run('fuzz', '--resume', path!)).code).toBe(code);
  });

  ciTest('prefers a journal of this release', async () => {
    const folder = copyOf('interrupted');
    const old = filesIn(folder, '.journal');
    await run('fuzz', '--scenario', 'calm', '--runs', '1', '--results', folder);
    const path = filesIn(folder, '.journal').find((each) => !old.includes(each))!;
    edit(path, ['ended'], false);
    edit(path, ['owner'], { pid: 2 ** 31, started: '' });
    expect((await run('fuzz', '--resume', '--failures', folder)).code).toBe(0);
  });
});

ciTest('--since retries the files, and starts at the first seed', async () => {
  const folder = copyOf('history');
  const { peersMin, peersMax } = JSON.parse(contentsOf(folder).at(-1)![1]!).request;
  const args = `--scenario canary@macros --servers ${peersMin}..${peersMax} --time 1ms --no-shrink`;
  const { code, out, err } = await run('fuzz', ...args.split(' '), '--since', folder);
  expect(flat(err)).toMatch(/from seed 1 \(raft-sim 0\.15\.0 ran the earlier seeds/);
  expect([code, flat(out)]).toEqual([1, expect.stringContaining('in an earlier campaign')]);
});
