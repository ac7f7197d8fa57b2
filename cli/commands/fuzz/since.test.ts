/** `raft-sim fuzz --since`: nightly runs of the same command, and changes between them. */
import { cpSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { run, type Outcome } from '../../../test/command-line.ts';
import { edit } from '../../../test/journals.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';

let folder: string;
let results: string;
beforeEach(() => {
  folder = temporaryFolder();
  results = join(folder, 'results');
});

const night = (...args: readonly string[]): Promise<Outcome> =>
  run(
    'fuzz',
    '--scenario',
    'canary@uniform',
    '--since',
    results,
    '--time',
    '50ms',
    '--no-shrink',
    ...args,
  );

/** The seeds that a campaign reports as run. */
function seedsOf({ out }: Outcome): readonly [first: number, last: number] {
  const [, first, last] = /seeds (\d+)\.\.(\d+)/.exec(out)!;
  return [Number(first), Number(last)];
}

const journals = (): string[] =>
  readdirSync(results)
    .filter((name) => name.endsWith('.journal'))
    .map((name) => join(results, name));

ciTest('each night runs new seeds, even with known failures', async () => {
  const first = await night();
  expect(first.err).toContain(`${results}: starting from seed 1 (there is no result yet)`);
  const [begin, end] = seedsOf(first);
  const second = await night();
  expect(second.err).toContain('earlier seeds were tested with the same code');
  expect([begin, seedsOf(second)[0]]).toEqual([1, end + 1]);
  expect(journals()).toHaveLength(2);
  const third = await night('--time', '300ms');
  expect([third.code, third.out]).toEqual([1, expect.stringMatching(/Next +run the same command/)]);
  // The first failure would have ended it otherwise.
  expect(third.out).toMatch(/and \d+ further runs/);
});

ciTest('different run settings have separate seeds', async () => {
  await night();
  expect(seedsOf(await night('--servers', '3'))[0]).toBe(1);
  expect(seedsOf(await night('--end-to-end'))[0]).toBe(1);
  expect(seedsOf(await night('--seeds', '7000..'))[0]).toBe(7_000);
});

describe('a history', () => {
  let end: number;
  beforeEach(async () => {
    [, end] = seedsOf(await night());
  });

  ciTest('can be moved, as CI artefacts are', async () => {
    renameSync(results, join(folder, 'moved'));
    cpSync(join(folder, 'moved'), join(results, 'night-1'), { recursive: true });
    expect(seedsOf(await night())[0]).toBe(end + 1);
  });

  ciTest('counts the progress of a killed campaign without resuming it', async () => {
    const [file] = journals();
    edit(file!, ['ended'], false);
    edit(file!, ['owner', 'pid'], 2 ** 31);
    const before = readFileSync(file!, 'utf8');
    expect(seedsOf(await night())[0]).toBe(end + 1);
    expect(readFileSync(file!, 'utf8')).toBe(before);
  });

  test('allows one campaign at a time', async () => {
    edit(journals()[0]!, ['ended'], false);
    const { code, err } = await night();
    expect([code, err]).toEqual([
      2,
      expect.stringContaining(`a campaign that is running, as process ${process.pid}`),
    ]);
  });

  ciTest('starts over when the code changes, and keeps the old results', async () => {
    edit(journals()[0]!, ['done', 'lastHash'], '0'.repeat(16));
    const { err } = await night();
    expect(err).toContain('from seed 1 (the code has changed)');
    expect(journals()).toHaveLength(2);
    for (const file of journals()) edit(file, ['engine', 'version'], '0.0.9');
    expect((await night()).err).toContain('from seed 1 (raft-sim 0.0.9 ran the earlier seeds');
    expect(journals()).toHaveLength(3);
  });

  ciTest('of another scenario is named', async () => {
    const { err } = await night('--scenario', 'canary@macros');
    expect(err).toContain('to continue its results, give --scenario canary@uniform');
  });

  ciTest('skips an invalid file and names it', async () => {
    const bad = join(results, 'campaign-bad.journal');
    writeFileSync(bad, readFileSync(journals()[0]!, 'utf8').slice(0, 1_000));
    const outcome = await night();
    expect(outcome.err).toContain(`skipped: ${bad}: `);
    expect(seedsOf(outcome)[0]).toBe(end + 1);
  });

  ciTest('has the same first seed for all shards of a campaign, which merge', async () => {
    const parts = join(folder, 'parts');
    for (const part of ['1/3', '2/3', '3/3']) {
      expect((await night('--shard', part, '--results', parts)).err).toContain(
        `from seed ${end + 1} (`,
      );
    }
    const { out } = await run('merge', parts);
    expect(out).toContain(`seeds from ${end + 1}.. in 3 of 3 shards`);
    cpSync(parts, results, { recursive: true });
    const longest = Math.max(
      ...readdirSync(parts)
        .filter((name) => name.endsWith('.journal'))
        .map((name) => {
          const { done } = JSON.parse(readFileSync(join(parts, name), 'utf8')) as {
            done: { totals: { runs: number } };
          };
          return done.totals.runs;
        }),
    );
    expect(seedsOf(await night())[0]).toBe(end + 1 + longest);
  });
});

test.each([
  [['--seeds', '1..10'], '--since needs an open range of seeds'],
  [['--shard', '1/2', '--results', 'SINCE'], '--results and --since must be different directories'],
  [['--resume', 'x.journal'], '--since cannot be used with --resume'],
])('%j is rejected', async (args, words) => {
  const { code, err } = await night(...args.map((arg) => arg.replace('SINCE', results)));
  expect([code, err]).toEqual([2, expect.stringContaining(words)]);
});
