import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { IS_RELEASE, sized } from '../../test/tier.ts';
import { describeWithGo, useEmptyCache } from '../go/testing/go.ts';
import {
  buildTests,
  explainFailure,
  NO_EXPLANATION,
  runTest,
  testCommand,
  type PrintedLine,
  type TestBuild,
} from './index.ts';
import { watchRun } from './watch.ts';

/** The first build compiles Go's library. */

const SERVICE = 'lab/native/testing/service';
const VERDICTS = 'lab/native/testing/verdicts';
const CODEC = 'lab/native/testing/codec';
const COUNTER = 'lab/native/testing/daemons/src/counter';
const STORE = 'lab/native/testing/daemons/src/store';
const VERSIONS = 'lab/native/testing/daemons/src/versions';
const ECHO = 'lab/native/testing/daemons/src/echo';

/** `file:line`, for the line of a file in `directory` that ends with this comment. */
function lineOf(directory: string, comment: string): string {
  for (const name of readdirSync(directory).filter((each) => each.endsWith('.go'))) {
    const lines = readFileSync(join(directory, name), 'utf8').split('\n');
    const at = lines.findIndex((line) => line.endsWith(`// ${comment}`));
    if (at >= 0) return `${name}:${at + 1}`;
  }
  throw new Error(`no line has the comment ${comment}`);
}

function writeTree(files: Readonly<Record<string, string>>): string {
  const root = temporaryFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

function edit(path: string, from: string, to: string): void {
  writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
}

async function withEnv<T>(values: Record<string, string>, action: () => Promise<T>): Promise<T> {
  const replaced = jest.replaceProperty(process, 'env', { ...process.env, ...values });
  try {
    return await action();
  } finally {
    replaced.restore();
  }
}

async function printsOf(build: TestBuild, name: string): Promise<readonly PrintedLine[]> {
  const lines: PrintedLine[] = [];
  const run = await runTest(build, name, 1n, { onLine: (line) => lines.push(line) });
  expect(run).toMatchObject({ outcome: 'passed' });
  return lines;
}

async function hashesOf(build: TestBuild): Promise<readonly string[]> {
  const runs = await Promise.all(
    [1n, 2n, 3n, 4n].map((seed) => runTest(build, 'TestRepeats', seed)),
  );
  expect(runs.map((run) => run.outcome)).toEqual(Array(4).fill('passed'));
  return runs.map((run) => run.hash);
}

useEmptyCache();

describeWithGo("a directory's own tests", () => {
  let build: TestBuild;
  let echo: TestBuild;
  let hashes: readonly string[];

  beforeAll(async () => {
    build = await buildTests(VERDICTS);
    echo = await buildTests(ECHO);
    hashes = await hashesOf(build);
  });

  describe('a seed repeats its run', () => {
    test('and other seeds do not', async () => {
      expect(new Set(hashes).size).toBe(4);
      for (let i = 0; i < sized(3); i++) expect(await hashesOf(build)).toEqual(hashes);
    });

    test('on a processor without AES instructions, and whatever Go is told to use', async () => {
      const settings = { GODEBUG: 'cpu.all=off', GOMAXPROCS: '8', GOGC: '1' };
      expect(await withEnv(settings, () => hashesOf(build))).toEqual(hashes);
    });

    test('in another directory, after a print of a value that takes a lock', async () => {
      const copy = temporaryFolder();
      cpSync(VERDICTS, copy, { recursive: true });
      edit(
        join(copy, 'verdicts.go'),
        '// print',
        '\nfmt.Println(s, map[int]int{1: 2}, time.Now())',
      );
      const printing = await buildTests(copy);
      expect(printing.code).not.toBe(build.code);
      expect(await hashesOf(printing)).toEqual(hashes);
    });

    test('in a build for a debugger, which prints plain text', async () => {
      const debug = await buildTests(VERDICTS, { debug: true });
      expect(debug.code).toBe(build.code);
      expect(await hashesOf(debug)).toEqual(hashes);
      const { args, env } = testCommand(debug, 'TestRepeats', 1n);
      const options = { env: { ...env, TMPDIR: temporaryFolder() }, encoding: 'utf8' } as const;
      const lines = await printsOf(build, 'TestRepeats');
      expect(spawnSync(debug.binary, args, options).stderr).toBe(
        lines.map(({ text }) => `${text}\n`).join(''),
      );
    });
  });

  test('prints have virtual times', async () => {
    const lines = await printsOf(build, 'TestPrints');
    expect(lines.slice(1, 3).map(({ timeUs, text }) => [Math.round(timeUs / 1e6), text])).toEqual([
      [0, 'one line'],
      [60, 'another'],
    ]);
  });

  test("a test reads the package's files, and writes elsewhere", async () => {
    await printsOf(build, 'TestFiles');
    expect(readdirSync(join(VERDICTS, 'testdata'))).toEqual(['input.txt']);
  });

  test.each(['TestSpinsAndWorks', 'TestNaps', 'TestListens'])('%s passes cheaply', async (name) => {
    const run = await runTest(build, name, 1n);
    expect(run.outcome).toBe('passed');
    expect(run.workUs).toBeLessThan(run.virtualUs / 20);
  });

  test('a test with a tight time limit gets only short stalls', async () => {
    for (let seed = 1n; seed <= 12n; seed++)
      expect((await runTest(build, 'TestAllowsLittleTime', seed)).outcome).toBe('passed');
  });

  test('no stall outlasts the Kill of a server', async () => {
    for (let seed = 1n; seed <= 12n; seed++)
      expect((await runTest(echo, 'TestKillsPromptly', seed)).outcome).toBe('passed');
  });

  test.each(['TestInMemoryStore', 'TestSpeed3A'])(
    '%s is stalled outside the course',
    async (name) => {
      let seed = 1n;
      while (seed < 30n && (await runTest(build, name, seed)).outcome !== 'failed') seed++;
      expect(seed).toBeLessThan(30n);
    },
  );

  test.each(['TestOvertakes', 'TestStallsSeldomCode'])('%s fails in many seeds', async (name) => {
    let failures = 0;
    for (let seed = 1n; seed <= 30n; seed++)
      if ((await runTest(build, name, seed)).outcome === 'failed') failures++;
    expect(failures).toBeGreaterThanOrEqual(10);
    expect(failures).toBeLessThan(30);
  });

  test.each([
    ['TestHelper', 'assertion', 'helper', /^not true$/],
    ['TestFailsAndHangs', 'assertion', 'first', /^first$/],
    ['TestExits', 'exit', 'exit', /^os.Exit\(0\) was called/],
    ['TestFatal', 'exit', 'fatal', /after printing "gave up"$/],
    ['TestPanics', 'panic', 'panic', /^panic: assignment to entry in nil map$/],
    ['TestPanicsItself', 'panic', 'panic', /^panic: assignment to entry in nil map$/],
    ['TestPanicsLater', 'panic', 'panic', /nil map$/],
    ['TestUnlocks', 'panic', 'unlock', /^fatal error: sync: unlock of unlocked mutex$/],
    ['TestAsleep', 'deadlock', 'asleep', /every goroutine is blocked/],
    ['TestLocksTwice', 'deadlock', 'second lock', /waits for a lock/],
    ['TestLoops', 'busy-loop', 'loop', /never blocks/],
    ['TestTimesOut', 'timeout', 'timeout', /within 30 s$/],
  ])('%s fails at its line', async (name, kind, comment, message) => {
    const site = lineOf(VERDICTS, comment);
    expect(await runTest({ ...build, timeoutMs: 30_000 }, name, 1n)).toMatchObject({
      outcome: 'failed',
      failure: {
        kind,
        site,
        message: expect.stringMatching(message),
        details: expect.arrayContaining([expect.stringContaining(`at ${site} in `)]),
      },
    });
  });

  test('a run that is skipped, killed or interrupted has not passed', async () => {
    const skipped = await runTest(build, 'TestSkips', 1n);
    expect(skipped).toMatchObject({ outcome: 'skipped', reason: 'not today' });
    const killed = await runTest(build, 'TestKilled', 1n);
    expect(killed).toMatchObject({ outcome: 'unfinished', reason: expect.stringMatching(/KILL/) });
    const interrupted = await runTest(build, 'TestLoops', 1n, { signal: AbortSignal.abort() });
    expect(interrupted).toMatchObject({ outcome: 'unfinished', reason: 'the run was interrupted' });
  });

  test('a test that does not exist has not passed', async () => {
    await expect(runTest(build, 'TestAbsent', 1n)).rejects.toThrow('no test TestAbsent');
    const claimed = await runTest({ ...build, tests: ['TestAbsent'] }, 'TestAbsent', 1n);
    expect(claimed.outcome).not.toBe('passed');
  });

  test.each([
    ['TestDials', `it needs a real network, at ${lineOf(VERDICTS, 'dial')}`],
    ['TestStartsProgram', 'the program absent'],
    ['TestAssertsListener', `it needs a real socket, at ${lineOf(VERDICTS, 'listener')}`],
  ])('%s needs the outside world, and is not runnable', async (name, words) => {
    const reason = expect.stringContaining(words);
    expect(await runTest(build, name, 1n)).toMatchObject({ outcome: 'not-runnable', reason });
  });

  test('a sync takes time', async () => {
    expect((await runTest(build, 'TestSyncs', 1n)).outcome).toBe('passed');
  });

  test("gob's shortcuts have the bytes and the cost of plain gob, and keep no memory", async () => {
    const codec = await buildTests(CODEC);
    for (let seed = 1n; seed <= sized(8); seed++)
      expect(await runTest(codec, 'TestShortcutsAgree', seed)).toMatchObject({ outcome: 'passed' });
    await printsOf(codec, 'TestDamageSpoilsNoLaterStream');
    await printsOf(codec, 'TestKeepsNothing');
    await printsOf(codec, 'TestEncodesUnexportedField');
  });

  test('a select ignores the addresses of its timers', async () => {
    const selects = await buildTests('lab/native/testing/selects');
    expect((await runTest(selects, 'TestSelectsAfterCollection', 1n)).outcome).toBe('passed');
  });

  describe('a failure is explained', () => {
    const { signal } = new AbortController();

    test('by the goroutines that block each other, if the test gives up first', async () => {
      const { failure } = await runTest(build, 'TestGivesUp', 1n);
      expect(failure.details.slice(1)).toEqual([
        expect.stringContaining(`in chan send for 10 s at ${lineOf(VERDICTS, 'holder')}`),
        expect.stringContaining(`Mutex.Lock for 9 s at ${lineOf(VERDICTS, 'waiter')}`),
      ]);
      expect((await runTest(build, 'TestFailsBesideIdlers', 1n)).failure.details).toHaveLength(1);
    });

    test.each([
      ['TestForgetsUnlock', 'forgotten', 'a goroutine took a lock at SITE in'],
      ['TestLocksInTwoOrders', 'first of cycle', 'a goroutine holds a lock that others wait for'],
      ['TestReadsTwice', 'second read', 'the test holds the lock that it waits for'],
      ['TestSendsUnderLock', 'send under lock', 'the test holds a lock that others wait for'],
    ])('by the holder of the lock in %s, which ends early', async (name, comment, words) => {
      const site = lineOf(ECHO, comment);
      const run = await runTest(echo, name, 1n);
      expect(run.failure).toMatchObject({ kind: 'deadlock', site });
      expect(run.failure.details[0]).toContain(words.replace('SITE', site));
      expect(run.virtualUs).toBeLessThan(40e6);
    });

    test('by the holder of the lock, if the test only awaits a goroutine of its own', async () => {
      const { failure } = await runTest({ ...echo, timeoutMs: 60_000 }, 'TestAwaitsSender', 1n);
      expect(failure).toMatchObject({ kind: 'deadlock', site: lineOf(ECHO, 'send under lock') });
      expect(failure.details[0]).toContain('a goroutine holds a lock that others wait for');
    });

    test('but a lock whose holder still runs is no deadlock', async () => {
      expect((await runTest(echo, 'TestWaitsLong', 1n)).outcome).toBe('passed');
    });

    test('by its last changes, unless the run is another', async () => {
      const { hash } = await runTest(echo, 'TestApplies', 1n);
      const id = { test: 'TestApplies', seed: 1n, hash, kind: 'assertion' };
      const { changes } = await explainFailure(echo, id, signal);
      const commit = `S1 sets commitIndex from 2 to 4, at ${lineOf(ECHO, 'commit')} in Append`;
      expect(changes).toContainEqual(expect.stringContaining(commit));
      expect(changes).toContainEqual(expect.stringMatching(/ S1 .*CommandIndex:4.* in apply$/));
      expect(await explainFailure(echo, { ...id, hash: '0' }, signal)).toEqual(NO_EXPLANATION);
    });

    test('by a timeline of fields, saves, sends, prints and RPCs, which keeps the hash', async () => {
      const { run, timeline } = await watchRun(echo, 'TestApplies', 2n, signal);
      expect(run.hash).toBe((await runTest(echo, 'TestApplies', 2n)).hash);
      const steps = timeline.steps.filter(({ actor }) => actor?.server === 'S1');
      expect(
        steps.filter(({ changes }) => changes.some(([path]) => path === 'configs')),
      ).toHaveLength(1);
      const at = (comment: string) => [expect.objectContaining({ place: lineOf(ECHO, comment) })];
      expect(
        steps.slice(1, 10).map((step) => ({ ...step, frames: step.frames.slice(0, 1) })),
      ).toMatchObject([
        { kind: 'enter', call: timeline.steps.find(({ kind }) => kind === 'call').call },
        { changes: [['currentTerm', '0', '1']] },
        { changes: [['waiting["key1"]', '', '1']] },
        { changes: [['waiting["key1"]', '1', '']] },
        { kind: 'save', text: '1', frames: at('save') },
        { changes: [['commitIndex', '0', '1']], frames: at('commit') },
        { kind: 'print', text: 'commits 1' },
        { kind: 'leave', text: '{Granted:true}' },
        { kind: 'send', text: '{CommandValid:true CommandIndex:1}' },
      ]);
    });

    test('by its last RPCs, whose recording keeps the hash', async () => {
      const { hash } = await runTest(echo, 'TestAsks', 1n);
      const { rpcs } = await explainFailure(
        echo,
        { test: 'TestAsks', seed: 1n, hash, kind: 'assertion' },
        signal,
      );
      expect(rpcs.slice(1).map((line) => line.replaceAll(/\.\d+s/g, 's'))).toEqual([
        '0s S0 to S1: Ask{Term:1 Entries:[len 1]} => {Granted:true} (2 calls, until 1s)',
        '2s S0 to S1: Ask{Term:2 Entries:[len 1]} => {Granted:false}',
        '2s S0 to S2: Ask{Term:2 Entries:[len 0]} => no reply (the last of 3 such calls since 0s)',
        '3s client to S0: Ask{Term:0 Entries:[len 0]} => {Granted:false}',
      ]);
    });
  });

  describe('a failure of a service', () => {
    const builds = new Map<string, TestBuild>();
    beforeAll(async () => {
      for (const each of [STORE, VERSIONS]) builds.set(each, await buildTests(each));
    });

    /** The explanation of seed 1, without its headings and times. */
    async function explain(directory: string, name: string) {
      const service = builds.get(directory);
      const { hash, failure } = await runTest(service, name, 1n);
      const id = { test: name, seed: 1n, hash, kind: failure.kind };
      const rows = await explainFailure(service, id, new AbortController().signal);
      const bare = (line) => line.replaceAll(/(?: at )?\d+\.\d+s(?: to)? ?/g, '').trim();
      return Object.fromEntries(
        Object.entries(rows).map(([row, lines]) => [row, lines.slice(1).map(bare)]),
      );
    }

    const STALE_READ = [
      'clerk A: Put("colour", "red")',
      'RPCs: S0 {Value:"blue"}',
      'clerk A: Put("colour", "blue")',
      'RPCs: S0 {Value:"red"}',
      'clerk A: Get("colour") => "red"',
      'WRONG after the other answers; right would be "blue"',
      'RPCs: S0 {Value:"red"}',
    ];

    test.each(['TestReadsStale', 'TestGoesOnForLong'])(
      '%s is explained as it stood at the wrong answer, without other keys',
      async (name) => {
        const { answer, servers, changes } = await explain(STORE, name);
        expect(answer).toEqual(STALE_READ);
        expect(servers[0]).toMatch(/^S0: KVServer.values\["colour"]="blue" [^"]*"colour"]="red"/);
        expect(changes.map((line) => line.replace(/ in .*/, ''))).toEqual([
          `client returns "red" from Get("colour"), at ${lineOf(STORE, 'found')}`,
          `S0 sets values["colour"] from "red" to "blue", at ${lineOf(STORE, 'put')}`,
          `S0 sets cached["colour"] to "red", at ${lineOf(STORE, 'cache')}`,
          `S0 sets values["colour"] from "blue" to "red", at ${lineOf(STORE, 'put')}`,
        ]);
      },
    );

    test('a hang after a wrong answer shows both', async () => {
      const { answer, changes } = await explain(STORE, 'TestHangsLater');
      expect(answer).toEqual(STALE_READ);
      expect(changes[0]).toContain('sets values["0"] from "8" to "9"');
    });

    test('a refusal that should have been ErrMaybe has the line of its return', async () => {
      const { answer, changes } = await explain(VERSIONS, 'TestRefusesResend');
      expect(answer.slice(2, 4)).toEqual([
        'clerk A: Put("k", "a", 0) => ErrVersion',
        'WRONG after the other answers; right would be OK, or ErrMaybe after a resend',
      ]);
      expect(changes[0]).toContain(`at ${lineOf(VERSIONS, 'refused')} in Put`);
    });

    test('a race has the pause that another goroutine has overtaken', async () => {
      const { pauses } = await explain(STORE, 'TestLosesAppend');
      // A pause after the Unlock is as good as one before the next Lock.
      const place = `(${lineOf(STORE, 'between')}|${lineOf(STORE, 'again')}) in Serve`;
      expect(pauses).toContainEqual(
        expect.stringMatching(`^S0 is paused for \\S+ ms, at ${place}.* change values\\["k"]$`),
      );
    });

    test.each([
      [STORE, 'TestNests'],
      [STORE, 'TestDeletes'],
      [STORE, 'TestBypassesClerk'],
      [STORE, 'TestCallsHandler'],
      [STORE, 'TestStartsHandler'],
      [STORE, 'TestPanics'],
      [STORE, 'TestRestarts'],
      [VERSIONS, 'TestSaysMaybe'],
      [VERSIONS, 'TestStartsAgain'],
    ])('no legal answer of %s is called wrong in %s', async (directory, name) => {
      const { answer, changes } = await explain(directory, name);
      expect(answer).toEqual([]);
      expect(changes).not.toEqual([]);
    });

    test('the controller of 2025 is a client', async () => {
      const { changes, servers } = await explain(VERSIONS, 'TestSaysMaybe');
      expect(changes[0]).toMatch(/^client sets number from 0 to 1/);
      expect(servers.join()).not.toContain('ShardCtrler');
    });
  });

  test('stalls find a rare bug, and do not fail correct code', async () => {
    const service = await buildTests(SERVICE);
    expect(service.tests).toEqual(['TestAlwaysPasses', 'TestRarelyFails', 'TestRace']);
    // A stored failure holds only its seed, so this must change only on purpose.
    // A run also depends on the release of Go, which a stored failure therefore names.
    expect((await runTest(service, 'TestAlwaysPasses', 1n)).hash).toBe('9daa4a12ed56acbb');
    const sites = new Set<string>();
    for (let seed = 1n; seed <= sized(40); seed++) {
      expect((await runTest(service, 'TestAlwaysPasses', seed)).outcome).toBe('passed');
      const run = await runTest(service, 'TestRarelyFails', seed);
      sites.add(run.outcome === 'failed' ? run.failure.site : run.outcome);
    }
    expect(sites).toEqual(new Set(['passed', lineOf(SERVICE, 'rare')]));
  });

  test("a killed daemon's goroutines, timers and sockets stop", async () => {
    const lines = await printsOf(await buildTests(COUNTER), 'TestRestart');
    const prints = lines.map(({ text }) => text).filter((text) => text.includes(' of '));
    expect(prints.toSorted()).toEqual(['goroutine of other', 'timer of other']);
  });

  test.each(['../library', 'library'])('without a module, "%s" is imported', async (path) => {
    const root = writeTree({
      'src/library/library.go': 'package library\n\nfunc One() int { return 1 }\n',
      'src/user/user_test.go': `package user\nimport ("testing"; "${path}")\nfunc TestOne(t *testing.T) { t.Log(library.One()) }\nfunc Example() {}\n`,
    });
    const warn = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    await printsOf(await buildTests(join(root, 'src/user')), 'TestOne');
    expect(warn).toHaveBeenCalledWith('warning: only go test runs Example\n');
    warn.mockRestore();
    expect(readdirSync(root, { recursive: true })).toHaveLength(5);
  });

  test('errors name the cause', async () => {
    const root = writeTree({
      'go.mod': 'module m\n',
      'a_test.go': 'package m\nfunc Testing() {}\n',
    });
    await expect(buildTests(root)).rejects.toThrow('has no tests: there is no function');
    const body = 'func TestA(t *testing.T) {\n\tfor { absent() }\n}\n';
    writeFileSync(join(root, 'a_test.go'), `package m\nimport "testing"\n${body}`);
    await expect(buildTests(root)).rejects.toThrow(
      `${basename(root)}/a_test.go:4:8: undefined: absent`,
    );
    rmSync(join(root, 'a_test.go'));
    await expect(buildTests(root)).rejects.toThrow('has no tests: there is no file');
  });

  // Each of these compiles Go's library again, in about 20 s of processor time.
  test('the race detector names both lines, and keeps the run', async () => {
    const service = await buildTests(SERVICE, { race: true });
    const site = lineOf(SERVICE, 'race');
    expect(await runTest(service, 'TestRace', 1n)).toMatchObject({
      failure: { kind: 'race', site, message: `data race between ${site} and ${site}` },
    });
    expect(await hashesOf(await buildTests(VERDICTS, { race: true }))).toEqual(hashes);
  });

  test('watching the servers adds no race', async () => {
    const racing = await buildTests(ECHO, { race: true });
    const { run } = await watchRun(racing, 'TestApplies', 1n, new AbortController().signal);
    expect(run).toEqual(await runTest(racing, 'TestApplies', 1n));
  });

  test('only accesses within one daemon race', async () => {
    const counter = await buildTests(COUNTER, { race: true });
    await printsOf(counter, 'TestRestart');
    expect(await runTest(counter, 'TestRaceInOneProcess', 1n)).toMatchObject({
      failure: { kind: 'race', site: lineOf(COUNTER, 'race') },
    });
  });

  // Like the set-up under Wine, these belong to a release. Each row compiles Go's library again.
  (IS_RELEASE ? describe : describe.skip)('for a release', () => {
    test.each([
      ['windows', 'amd64'],
      ['darwin', 'arm64'],
    ])('cross-compiles for %s', async (GOOS, GOARCH) => {
      const { binary } = await withEnv({ GOOS, GOARCH }, () => buildTests(COUNTER));
      expect(spawnSync('go', ['version', '-m', binary], { encoding: 'utf8' }).stdout).toContain(
        `GOOS=${GOOS}`,
      );
    });
  });
});
