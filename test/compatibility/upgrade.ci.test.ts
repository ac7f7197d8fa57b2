/** What 0.9.0 stored or accepted, where a later release has changed a check or a diagnostic. */
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { expectSafe, runs, schedulesFrom, simulate } from '../../api/property/index.ts';
import { replayRegression } from '../../api/regression.ts';
import { hostRaft } from '../../host/host-raft.ts';
import { PACKAGE, runProgramAlone } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const cwd = temporaryFolder();
const read = (name) => readFileSync(join(cwd, name), 'utf8');

beforeAll(() => {
  cpSync('test/compatibility/stored/05839f2f/projects/upgrade', cwd, { recursive: true });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'));
});

async function cli(words, ...more) {
  const { code, out } = await runProgramAlone([...words.split(' '), ...more], { cwd });
  return { code, out, text: out.replaceAll(/\s+/g, ' ') };
}

describe('a baseline', () => {
  const NEWER = 'Stale Messages Ignored';
  const FUZZ = 'fuzz --peer stale.mjs --seeds adaptive-4:1..24 --servers 3 --jobs 1 --no-shrink';

  test('keeps its runs, and its printed command records one with the newer checks', async () => {
    cpSync(join(cwd, 'baseline.json'), join(cwd, 'copy.json'));
    const { code, out, text } = await cli(
      `${FUZZ} --known copy.json --reporter console --reporter json=out.json`,
    );
    expect([code, JSON.parse(read('out.json')).hash]).toEqual([
      0,
      JSON.parse(read('copy.json')).hash,
    ]);
    expect(text).toContain(`newer than the baseline: ${NEWER}, Leader Truth`);
    await cli(/Record .* (fuzz .*)/.exec(out)[1].replaceAll("'", ''), '--jobs', '1');
    const { identities } = JSON.parse(read('copy.json')).baseline;
    expect(identities.flatMap(({ checks }) => checks)).toContain(NEWER);
  });

  test('gains a check from --with, and a new failure replays from its seed', async () => {
    const { code, out } = await cli(`${FUZZ} --known baseline.json --reporter json --with`, NEWER);
    const [{ property, hash, commands }] = JSON.parse(out).failures;
    expect([code, property]).toEqual([1, NEWER]);
    const words = commands.replay.split(' replay ')[1].match(/'[^']*'|\S+/g);
    expect((await cli('replay', ...words.map((word) => word.replaceAll("'", '')))).text).toContain(
      hash,
    );
  });

  test('has shards that merge with those of its release, and that replace them', async () => {
    for (const shard of ['2/2', '1/2']) {
      await cli(`${FUZZ} --known baseline.json --results results --shard ${shard}`);
      const { code, out } = await cli('merge results --peer stale.mjs --reporter json');
      expect([code, JSON.parse(out).hash]).toEqual([0, JSON.parse(read('baseline.json')).hash]);
    }
    expect(
      readdirSync(join(cwd, 'results')).filter((name) => name.endsWith('.journal')),
    ).toHaveLength(2);
  });
});

describe('a corrected false alarm', () => {
  const warningOf = (seed) => expect.stringMatching(`was corrected .* original seed, ${seed}\\.`);

  test.each([
    ['copies.json', 'adaptive-4:1'],
    ['copies-timed.json', 'calm:1'],
    ['copies.trace.jsonl', 'adaptive-4:1'],
  ])('passes in replay of %s, with a warning', async (file, seed) => {
    expect(await cli(`replay ${file} --peer copies.mjs`)).toMatchObject({
      code: 0,
      text: warningOf(seed),
    });
  });

  test('is not called fixed when it is saved', async () => {
    const { text } = await cli('save copies.json --as old --directory saved --peer copies.mjs');
    expect(text).toEqual(warningOf('adaptive-4:1'));
  });

  test('passes as a regression, an example and a stored failure, each with a warning', async () => {
    const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => {});
    const peer = await hostRaft({ entry: join(cwd, 'copies-adapter.mjs') });
    const [failures, examples] = [temporaryFolder(), temporaryFolder()];
    for (const folder of [failures, examples])
      cpSync(join(cwd, 'copies.json'), join(folder, 'a.json'));
    expect(replayRegression(join(cwd, 'copies.json'), peer).outcome).toBe('pass');
    expect(simulate(peer, schedulesFrom(examples)[0]).verdict).toBe('pass');
    fc.assert(fc.property(runs(peer, { scenario: 'adaptive-4', failures }), expectSafe), {
      numRuns: 1,
      seed: 1,
    });
    const stale = warn.mock.calls.flatMap(([text, { code }]) =>
      code === 'RAFT_SIM_STALE' ? text : [],
    );
    expect(stale).toEqual(Array(3).fill(warningOf('adaptive-4:1')));
  });
});

test.each(['cached.json', 'cached-timed.json'])(
  '%s keeps its hash despite a private field',
  async (file) => {
    expect(await cli(`replay ${file} --peer cached.mjs`)).toMatchObject({
      code: 1,
      text: expect.stringContaining(`Hash ${JSON.parse(read(file)).expect.hash}`),
    });
  },
);

test.each(['fuzz --jobs 1 --seeds', 'replay'])(
  '%s passes a class that catches the gap of a stub',
  async (command) => {
    const guarded = 'try { metrics.count(); } catch {}\n  await raft.start();';
    const adapter = read('copies-adapter.mjs').replace('await raft.start();', guarded);
    writeFileSync(join(cwd, 'stub-adapter.mjs'), `import metrics from 'metrics';\n${adapter}`);
    const peer = read('copies.mjs')
      .replace('copies-', 'stub-')
      .replace('entry:', 'stubs: { metrics: false }, entry:');
    writeFileSync(join(cwd, 'stub.mjs'), peer);
    expect(await cli(`${command} adaptive-4:1 --servers 3 --peer stub.mjs`)).toMatchObject({
      code: 0,
      text: expect.stringContaining("Stub the stub for 'metrics' lacks `count`"),
    });
  },
);
