import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, test } from '@jest/globals';
import { describeWithGo, GO_ENVIRONMENT } from '../../../../lab/go/testing/go.ts';
import { decodeRun } from '../../../../explorer/decode.ts';
import type { CampaignReport } from '../../../../project/config/reporter.ts';
import { ended, startProgram, type Ended, type Program } from '../../../../test/program.ts';
import { runInFolder } from '../../../../test/command-in-folder.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';

const cwd = temporaryFolder();
const cache = temporaryFolder();

const MORE_TESTS = `package service

import ("fmt"; "os"; "testing"; "time")

func TestSkipped(t *testing.T) { t.Skip("not today") }

func TestLogs(t *testing.T) { os.WriteFile("raft.log", []byte("logged"), 0o600) }

func TestEndless(t *testing.T) {
	for i := 0; ; i++ {
		_ = fmt.Sprintf("%0100000d", i)
		time.Sleep(time.Microsecond)
	}
}
`;

// A campaign that is killed cannot remove the scratch directory of its run.
const OPTIONS = { cwd, env: { ...GO_ENVIRONMENT, XDG_CACHE_HOME: cache, TMPDIR: cache } };

function start(line: string): Program {
  return startProgram(line.split(' '), OPTIONS);
}

function run(line: string): Promise<Ended> {
  return runInFolder(line.split(' '), OPTIONS);
}

async function report(line: string): Promise<CampaignReport> {
  return JSON.parse((await run(`${line} --reporter json`)).out) as CampaignReport;
}

/** Copies the fixture to `name`, with one replacement in its test file. */
function copy(name: string, from = '', to = ''): void {
  cpSync('lab/native/testing/service', join(cwd, name), { recursive: true });
  writeFileSync(join(cwd, name, 'more_test.go'), MORE_TESTS);
  const path = join(cwd, name, 'service_test.go');
  const text = readFileSync(path, 'utf8');
  expect(text).toContain(from);
  writeFileSync(path, text.replace(from, to));
}

/** Writes a copy of a failure's file with other fields, and returns its name. */
function edited(file: string, fields: object): string {
  const original = JSON.parse(readFileSync(join(cwd, file), 'utf8')) as object;
  writeFileSync(join(cwd, 'edited.json'), JSON.stringify({ ...original, ...fields }));
  return 'edited.json';
}

/** The ids of the processes that run a test binary of these tests. */
function testProcesses(): readonly string[] {
  if (process.platform !== 'linux') {
    return spawnSync('pgrep', ['-f', `^${cache}`], { encoding: 'utf8' }).stdout.match(/\d+/g) ?? [];
  }
  return readdirSync('/proc').filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith(cache);
    } catch {
      return false;
    }
  });
}

async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await sleep(5);
}

function flat(text: string): string {
  return text.replaceAll(/\s+/g, ' ');
}

const CAMPAIGN = 'lab TestAlwaysPasses rarely --peer service --seeds 1..60';

describeWithGo("a directory's own tests", () => {
  let whole: CampaignReport;
  let file: string;

  beforeAll(async () => {
    copy('service');
    whole = await report(
      `${CAMPAIGN} --jobs 2 --reporter console=out.txt --reporter junit=out.xml`,
    );
    file = whole.failures[0]!.file!;
  });

  test('every seed runs, and each reporter counts the failures of each test', () => {
    const failed = whole.counts['violations']!;
    expect(failed).toBeGreaterThan(1);
    expect(whole).toMatchObject({ verdict: 'failed', exitCode: 1, counts: { runs: 120 } });
    expect(whole.failures).toMatchObject([{ property: 'TestRarelyFails' }]);
    expect(whole.failures[0]!.furtherSeeds).toHaveLength(failed - 1);
    const text = flat(readFileSync(join(cwd, 'out.txt'), 'utf8'));
    expect(text).toContain('TestAlwaysPasses passed 60 of 60');
    expect(text).toContain(`TestRarelyFails failed ${failed} of 60 ${failed} x service_test.go:`);
    expect(text).toContain(`replay ${file} --peer service`);
    expect(text).toContain('assertions about speed');
    expect(readFileSync(join(cwd, 'out.xml'), 'utf8')).toContain('tests="2" failures="1"');
  });

  test('shards merge to the same result, but only if they are complete and of this code', async () => {
    await run(`${CAMPAIGN} --jobs 1 --shard 2/2`);
    expect((await report('merge results --peer service')).reasons).toContain(
      'shard 1 of 2: no finished result',
    );
    await run(`${CAMPAIGN} --jobs 1 --shard 1/2`);
    const { hash, checks, counts } = whole;
    expect(await report('merge results --peer service')).toMatchObject({ hash, checks, counts });
    expect(await run('merge results')).toMatchObject({ code: 2, out: '' });
    copy('other');
    appendFileSync(join(cwd, 'other/service.go'), '// changed\n');
    expect((await run('merge results --peer other')).err).toContain("a change in the peer's code");
  });

  test('merge notices changed test data, and says that it cannot notice everything', async () => {
    const merged = await run('merge results --peer service');
    expect(merged.out + merged.err).toContain('Go tests can read the environment');
    copy('data');
    mkdirSync(join(cwd, 'data/testdata/golden'), { recursive: true });
    writeFileSync(join(cwd, 'data/testdata/golden/want.txt'), '4');
    const err = expect.stringContaining('a change in the test data');
    expect(await run('merge results --peer data')).toMatchObject({ code: 3, err });
  });

  test('a killed campaign resumes with its options, unless the code has changed', async () => {
    const child = start(`${CAMPAIGN} --jobs 1 --failures killed`);
    const directory = join(cwd, 'killed');
    const isJournal = (name: string): boolean => name.endsWith('.journal');
    await until(() => existsSync(directory) && readdirSync(directory).some(isJournal));
    child.kill('SIGKILL');
    await ended(child);
    const resume = 'lab --resume --failures killed --peer';
    copy('edited');
    appendFileSync(join(cwd, 'edited/service.go'), '// changed\n');
    expect((await run(`${resume} edited`)).code).toBe(4);
    expect((await run(`${resume} service --seeds 1..9`)).code).toBe(2);
    const { out, err } = await run(`${resume} service --reporter json`);
    expect(err).toMatch(/resuming .*: [1-9]\d* runs done/);
    expect(JSON.parse(out)).toMatchObject({ hash: whole.hash, checks: whole.checks });
    expect(readdirSync(directory).filter(isJournal)).toEqual([]);
  });

  test('replay shows an added print with its virtual time, in the same run', async () => {
    copy('printing', 'clients.Wait()', 'clients.Wait()\n\tprintln("all clients are done")');
    const { code, out } = await run(`replay ${file} --peer printing --binary debug.test`);
    expect(out).toMatch(/^ +\d+\.\d{6}s {2}all clients are done$/m);
    expect(out).toContain('reproduced: the same run and the same failure');
    expect(out).toContain(`dlv exec ${join(cwd, 'debug.test')} -- `);
    expect(existsSync(join(cwd, 'debug.test'))).toBe(true);
    expect(code).toBe(1);
  });

  test('the files that a traced run writes are kept, outside the sources', async () => {
    const { out } = await run('lab TestLogs --peer service --trace');
    expect(readFileSync(/Wrote +(\S+)/.exec(out)![1]!, 'utf8')).toBe('logged');
    expect(existsSync(join(cwd, 'service/raft.log'))).toBe(false);
  });

  test('a different run that passes proves no fix', async () => {
    const recorded = JSON.parse(readFileSync(join(cwd, file), 'utf8')) as object;
    expect(recorded).toMatchObject({ test: 'TestRarelyFails', race: false, formatVersion: 2 });
    const passing = { test: 'TestAlwaysPasses' };
    const older = await run(
      `replay ${edited(file, { ...passing, code: '0'.repeat(16), toolchain: 'go1.2' })} --peer service`,
    );
    expect(flat(older.out)).toMatch(/INCOMPLETE: a different run passed.*Go, from go1\.2 to go1/);
    expect(older.code).toBe(6);
    // Nothing explains this difference.
    expect((await run(`replay ${edited(file, passing)} --peer service`)).code).toBe(4);
  });

  test("an earlier release's seed may fail in another run, but its pass is no repair", async () => {
    const recorded = JSON.parse(readFileSync(join(cwd, file), 'utf8'));
    const old = {
      formatVersion: 1,
      engine: { ...recorded.engine, version: '0.6.0' },
      scheduler: 3,
      expect: { ...recorded.expect, hash: '0'.repeat(16) },
    };
    const failing = await run(`replay ${edited(file, old)} --peer service`);
    expect([failing.code, flat(failing.out)]).toEqual([
      1,
      expect.stringContaining('the same failure, but in a different run'),
    ]);
    const seed = String(Number(recorded.seed) - 1);
    const moved = await run(`replay ${edited(file, { ...old, seed })} --peer service`);
    expect([moved.code, flat(moved.out)]).toEqual([
      1,
      expect.stringContaining(`seed ${recorded.seed}`),
    ]);
    const passing = await run(
      `replay ${edited(file, { ...old, test: 'TestAlwaysPasses' })} --peer service`,
    );
    expect([passing.code, flat(passing.out)]).toEqual([
      6,
      expect.stringContaining('only an upgrade has made this seed pass'),
    ]);
  });

  test('a race fails only with --race, which replay takes from the file', async () => {
    expect((await run('lab TestRace --peer service')).code).toBe(0);
    const { failures } = await report('lab TestRace --peer service --race');
    const { code, out } = await run(`replay ${failures[0]!.file} --peer service`);
    expect(out).toContain('with the race detector');
    expect(code).toBe(1);
  });

  test('a printed command works in a folder that is no Node project', async () => {
    const { replay } = whole.failures[0]!.commands;
    // The report has the program's relative path.
    expect(readFileSync(join(cwd, 'out.txt'), 'utf8')).toContain(replay.replace(/^node \S+/, ''));
    const env = { ...process.env, ...GO_ENVIRONMENT, XDG_CACHE_HOME: cache };
    expect(spawnSync(`${replay} --help`, { cwd, env, shell: true }).status).toBe(0);
    const bin = temporaryFolder();
    writeFileSync(join(bin, 'raft-sim'), '');
    const { out } = await ended(startProgram(['lab', '--help'], { cwd, env: { PATH: bin } }));
    expect(out).toMatch(/^ +raft-sim lab 2A/m);
  });

  test('explore shows RPCs, changes, prints and their lines on one timeline', async () => {
    cpSync('lab/native/testing/daemons/src', join(cwd, 'course'), { recursive: true });
    const { failures } = await report('lab TestApplies --peer course/echo');
    const { code } = await run(`explore ${failures[0]!.file} --peer course/echo -o page.html`);
    expect(code).toBe(0);
    const html = readFileSync(join(cwd, 'page.html'), 'utf8');
    const page = await decodeRun(/id="run">([^<]*)/.exec(html)![1]!);
    expect(page).toMatchObject({ verdict: 'violation', test: { names: ['S0', 'S1'] } });
    expect(page.messages.slice(0, 2)).toMatchObject([
      { from: 1, to: 2, kind: 'Append', term: 1, outcome: 'delivered' },
      { from: 2, to: 1, isReply: true, outcome: 'delivered' },
    ]);
    const suspect = page.test.suspects.find((event) =>
      page.changesIn(event).some(({ node, path }) => node === 2 && path === 'Raft.commitIndex'),
    );
    expect(page.changesIn(suspect)).toEqual([
      { node: 2, path: 'Raft.commitIndex', before: '2', after: '4' },
    ]);
    const { line, code: excerpt } = page.sources.find(({ event }) => event === suspect);
    expect(excerpt.lines[line - excerpt.first]).toMatch(/\/\/ commit$/);
    expect(page.event(suspect + 1)).toMatchObject({ node: 2, name: 'print' });
    expect(page.serverAt(2, suspect)).toMatchObject({
      term: 4,
      state: expect.stringContaining('Raft.commitIndex: 2'),
    });
  });

  async function pageOf(name: string) {
    cpSync('lab/native/testing/daemons/src', join(cwd, 'course'), { recursive: true });
    const { failures } = await report(`lab ${name} --peer course/store`);
    await run(`explore ${failures[0]!.file} --peer course/store -o page.html`);
    return decodeRun(/id="run">([^<]*)/.exec(readFileSync(join(cwd, 'page.html'), 'utf8'))![1]!);
  }

  test('the page of a long run opens at its wrong answer, and says what it leaves out', async () => {
    const page = await pageOf('TestGoesOnForLong');
    expect(page.event(page.test.suspects[0]).subject).toBe('returns "red" from Get("colour")');
    expect(page.test.failure.slice(-3)).toEqual([
      '  WRONG after the other answers; right would be "blue"',
      expect.stringContaining('RPCs: S0'),
      'The later events are left out, to keep those around the answer.',
    ]);
  });

  test('the page lists the pauses that were overtaken', async () => {
    const page = await pageOf('TestLosesAppend');
    expect(page.event(page.test.suspects.at(-1)).subject).toMatch(
      /^is paused for .* ms; meanwhile other goroutines change values\["k"]$/,
    );
  });

  test('tests that were skipped or not reached do not pass', async () => {
    const skipped = await run('lab TestSkipped --peer service');
    expect(skipped.out).toMatch(/skipped 1 time: .*not today/);
    expect(skipped.code).toBe(5);
    const cut = await report(
      'lab TestAlwaysPasses TestRace rarely --peer service --time 1ms --jobs 1',
    );
    expect(cut.reasons).toContainEqual(expect.stringMatching(/TestRace did not run/));
  });

  test.each([
    ['lab TestNone --peer service', 2, 'one of the directory'],
    ['lab --peer service --patience 1s', 2, '--patience does not apply'],
    ['lab TestRace --peer service --trace --jobs 1', 2, '--jobs does not apply'],
    ['lab --race', 2, '--race needs --peer'],
    ['fuzz --peer service', 3, 'Run those with lab --peer service'],
    ['shrink FILE --peer service', 2, 'run fuzz'],
    ['explore FILE', 2, 'add --peer service'],
    ['replay FILE', 2, 'add --peer service'],
    ['replay FILE --peer service --from 3', 2, '--from does not apply'],
    ['replay 7 --peer service', 2, 'does not name the test'],
  ])('%s is an error', async (line, code, message) => {
    const result = await run(line.replace('FILE', file));
    expect(result.err).toContain(message);
    expect(result).toMatchObject({ code, out: '' });
  });

  test.each([
    [{ formatVersion: 3 }, 'E_FORMAT_TOO_NEW'],
    [{ test: '../x' }, 'the name of a Go test'],
    [{ test: 'TestGone' }, 'a test of service'],
    [{ seed: undefined }, 'at seed'],
  ])('a file with %j is rejected', async (fields, message) => {
    const { code, err } = await run(`replay ${edited(file, fields)} --peer service`);
    expect(err).toContain(message);
    expect(code).toBe(3);
  });

  test('progress names the test that is running', async () => {
    const child = start('lab TestEndless --peer service --seeds 7');
    const end = ended(child);
    child.stderr.on('data', (text: string) => text.includes(' runs, ') && child.kill('SIGINT'));
    expect((await end).err).toContain('0 of 1 runs, 0 failed, running TestEndless with seed 7');
  });

  test.each([
    ['SIGINT', '--seeds 1..9 --jobs 1', 130],
    ['SIGTERM', '--trace', 143],
  ] as const)('%s leaves no process behind (%s)', async (signal, options, code) => {
    const child = start(`lab TestEndless --peer service ${options}`);
    const end = ended(child);
    await until(() => testProcesses().length > 0);
    child.kill(signal);
    expect(await end).toMatchObject({ code, out: expect.not.stringContaining('PASS') });
    expect(testProcesses()).toEqual([]);
  });
});
