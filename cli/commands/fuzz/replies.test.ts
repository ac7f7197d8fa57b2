/** What a campaign says about a peer's replies: its refusals, and whether they were checked. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, describe, expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { fuzz } from '../../../api/fuzz.ts';
import { ASYNC_CLASS, EARLY, hostEdited } from '../../../host/class/testing.ts';
import type { CampaignReport } from '../../../project/config/reporter.ts';
import { raft } from '../../../raft/index.ts';
import { testPeer } from '../../../scenarios/subject.ts';
import { edit } from '../../../test/journals.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const NO_CORPUS = ['--regressions', temporaryFolder()];
const RUNS = ['--scenario', 'calm@uniform', '--servers', '3', '--seeds', '1..2'];
const DECLARATION = "declare `acknowledges: 'committed'`";

/** The text on one line, so that it does not matter where rows wrap. */
const unwrapped = (text: string): string => text.replaceAll(/\s+/g, ' ');

describe('refusals', () => {
  afterEach(() => testPeer());

  /** Ends every proposal with an error, whose message depends on the server. */
  const messages = ['__proto__', 'n2 is \u001B[31mbusy', 'not the leader'];
  const refusing: typeof raft = {
    ...raft,
    step(config, state, input) {
      const result = raft.step(config, state, input);
      if (input.type !== 'propose') return result;
      const reason = messages[config.id - 1];
      const failure = { type: 'callReturned', id: input.id, outcome: 'unknown', reason } as const;
      return { ...result, effects: [...result.effects, failure] };
    },
  };

  async function reportOf(...args: readonly string[]): Promise<CampaignReport> {
    const { out } = await run(...args, '--reporter', 'json', ...NO_CORPUS);
    return JSON.parse(out) as CampaignReport;
  }

  test('the summary, the report and fuzz() have the same counts', async () => {
    testPeer(refusing);
    const { refusals = [], counts, facts } = await reportOf('fuzz', ...RUNS);
    expect(refusals.map(({ message }) => message!).toSorted()).toEqual([
      '# is \\u{1b}[#',
      '__proto__',
      'not the leader',
    ]);
    expect(counts).not.toHaveProperty('refusals');

    const library = fuzz(refusing, { scenario: 'calm@uniform', servers: 3, runs: 2 });
    expect(library.refusals).toEqual(refusals);
    const lines = refusals.map(({ message, count }) => `${count} calls failed with "${message}"`);
    for (const text of [library.summary, facts!.flat().join(' ')]) {
      expect(unwrapped(text)).toContain(`Refusals ${lines.join(' ')}`);
    }
  });

  ciTest('merged shards have the counts of one machine', async () => {
    testPeer(refusing);
    const results = temporaryFolder();
    for (const shard of ['2/2', '1/2']) {
      await reportOf('fuzz', ...RUNS, '--shard', shard, '--results', results);
    }
    const { refusals } = await reportOf('fuzz', ...RUNS);
    expect(refusals).toHaveLength(messages.length);
    expect((await reportOf('merge', results)).refusals).toEqual(refusals);
  });

  test('a result that lists a message twice is rejected', async () => {
    const results = temporaryFolder();
    await run('coverage', ...RUNS, '--shard', '1/1', '--results', results);
    const path = join(
      results,
      readdirSync(results).find((name) => name.endsWith('.journal'))!,
    );
    expect(readFileSync(path, 'utf8')).toContain('"refusals":[]');
    edit(
      path,
      ['done', 'totals', 'refusals'],
      [
        ['a', 1],
        ['a', 2],
      ],
    );
    const err = expect.stringContaining('each message once');
    expect(await run('merge', results)).toMatchObject({ code: 3, err });
  });

  ciTest('any number of workers counts those of a class alike', async () => {
    const [one, two] = await Promise.all(
      ['1', '2'].map(async (jobs) => {
        const flags = `--seeds 1..12 --jobs ${jobs} --reporter json`.split(' ');
        const args = ['fuzz', '--peer', resolve('examples/class/peer.ts'), ...flags];
        const { out } = await runInFolder(args, { cwd: temporaryFolder() });
        return (JSON.parse(out) as CampaignReport).refusals;
      }),
    );
    expect(one).toEqual([{ message: 'leadership was lost', count: expect.any(Number) }]);
    expect(two).toEqual(one);
  });
});

describe('unchecked replies', () => {
  /** Runs one seed of the peer that `source` exports. */
  async function summaryOf(source: string): Promise<string> {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'peer.ts'), source);
    const args = ['fuzz', '--peer', join(folder, 'peer.ts'), ...RUNS, '--jobs', '1', '--verbose'];
    const { out, err } = await runInFolder(args, { cwd: folder });
    expect(out + err).toContain('Verdict');
    return unwrapped(out);
  }

  const pure = (members: string): string =>
    `import { raft } from 'raft-sim'; export default { ...raft, name: 'mine', ${members} };`;
  const hosted = (
    adapter: string,
    options = '',
  ): string => `import { hostRaft } from 'raft-sim/host';
    const entry = new URL('${pathToFileURL(`examples/class/${adapter}.ts`).href}');
    export default await hostRaft({ name: 'mine', entry, ${options} });`;

  ciTest("names the declaration that a user's peer lacks", async () => {
    expect(await summaryOf(pure(''))).toMatch(
      new RegExp(`Not tested replies[^:]*:[^:]*${DECLARATION}`),
    );
  });

  ciTest('says what is not checked for a store without the declaration', async () => {
    const summary = await summaryOf(hosted('store-adapter'));
    expect(summary).toContain('Not tested replies to clients (whether every call');
    // The host emits this effect for a class.
    expect(summary).not.toContain('callReturned');
  });

  ciTest.each([
    ['a peer with the declaration', hosted('adapter', "acknowledges: 'committed'")],
    ['a lab solution', `export { default } from '${resolve('lab/examples/figure-2-raft.ts')}';`],
  ])('is absent for %s', async (_, source) => {
    expect(await summaryOf(source)).not.toContain('Not tested replies');
  });
});

ciTest('the report of a stalled class has a line and a counterexample', async () => {
  const folder = temporaryFolder();
  // The leader never backs up. That needs a fault to show, and only such a failure is shrunk.
  await hostEdited(folder, ASYNC_CLASS, [
    ['Math.min(prevLogIndex, lastIndex + 1)', 'prevLogIndex + 1'],
  ]);
  writeFileSync(join(folder, 'peer.ts'), readFileSync('examples/class/peer.ts'));
  const args = 'fuzz --peer peer.ts --seeds 1..40 --servers 3 --jobs 1'.split(' ');
  const { out } = await runInFolder(args, { cwd: folder });
  expect(out).toMatch(/VIOLATION of Liveness.*replicate raft\.ts:\d.*Shrunk from/s);
  // The runs before the failure say nothing about coverage.
  expect(out).not.toMatch(/Never ran|Unchecked|Not tested/);
});

ciTest.each([
  ['a wrong acknowledgement by its line', EARLY, /> \d+ \| resolve\(true\)/],
  [
    'the flag that continues past a strict rule',
    ['Math.max(this.matchIndex.get(to)!, success ? last : 0)', 'success ? last : 0'],
    /Note A safe Raft may .* --without "Monotone Match"/,
  ],
] as const)('a report names %s', async (_, mistake, expected) => {
  const folder = temporaryFolder();
  await hostEdited(folder, ASYNC_CLASS, [mistake]);
  writeFileSync(join(folder, 'peer.ts'), readFileSync('examples/class/peer.ts'));
  const args = 'fuzz --peer peer.ts --seeds 1..40 --servers 3 --jobs 1'.split(' ');
  expect(unwrapped((await runInFolder(args, { cwd: folder })).out)).toMatch(expected);
});

test.each(['calm@uniform', 'canary@uniform'])(
  '%s of the built-in Raft has neither row',
  async (name) => {
    const args = ['--scenario', name, '--servers', '3', '--seeds', '1..1'];
    const { out } = await run('coverage', ...args, '--failures', temporaryFolder());
    expect(out).toContain('Checks');
    expect(out).not.toMatch(/Not tested replies|Refusals/);
  },
);
