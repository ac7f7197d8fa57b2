/** How merge reports results that it cannot combine, for every kind of campaign. */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { run, type Outcome } from '../../../test/command-line.ts';
import { edit } from '../../../test/journals.ts';
import { mutantOf } from '../../../test/mutate.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { sized } from '../../../test/tier.ts';
import { ciTest } from '../../../test/tiered-test.ts';

const MUTANTS = sized(25);

const results = temporaryFolder();

/** None of these campaigns finds a failure, so the shard checks determine the exit code. */
const CAMPAIGNS: Readonly<Record<string, string>> = {
  fuzz: 'fuzz --scenario calm --seeds 1..3 --servers 3',
  coverage: 'coverage --scenario calm --seeds 1..3 --servers 3',
  lab: 'lab TestInitialElection2A --seeds 1..3',
  bugs: 'bugs double-vote --strategy uniform --repeat 3',
  'crash-points': 'crash-points 1 --scenario calm --servers 3 --decisions 20 --limit 3',
};
const KINDS = Object.keys(CAMPAIGNS);

beforeAll(async () => {
  for (const [kind, command] of Object.entries(CAMPAIGNS)) {
    for (const part of [1, 2, 3]) {
      await run(...`${command} --shard ${part}/3 --results ${join(results, kind)}`.split(' '));
    }
  }
});

/** Copies of some shards, in a separate folder. */
function copiesOf(kind: string, parts: readonly number[] = [1, 2, 3]): readonly string[] {
  const folder = temporaryFolder();
  const paths = readdirSync(join(results, kind))
    .filter((name) => name.endsWith('.journal'))
    .map((name) => join(results, kind, name));
  return parts.map((part) => {
    const isPart = (path: string): boolean => {
      const { request } = JSON.parse(readFileSync(path, 'utf8')) as {
        readonly request: { readonly shard: { readonly index: number } };
      };
      return request.shard.index === part;
    };
    const copy = join(folder, `${part}.journal`);
    copyFileSync(
      paths.find((path) => isPart(path))!,
      copy,
    );
    return copy;
  });
}

const merge = (paths: readonly string[]): Promise<Outcome> => run('merge', ...paths);

describe.each(Object.entries(CAMPAIGNS))('%s', (kind, command) => {
  test('all shards pass, and a missing one is named (exit code 6)', async () => {
    const all = await merge(copiesOf(kind));
    expect([all.code, all.out]).toEqual([0, expect.not.stringContaining('Missing')]);
    const some = await merge(copiesOf(kind, [1, 3]));
    expect([some.code, some.out]).toEqual([6, expect.stringContaining('Missing    shard 2 of 3')]);
  });

  ciTest.each<[name: string, field: string, value: unknown]>([
    ['another version', 'engine.version', '9.9.9'],
    ['another semantics', 'engine.semantics', 99],
    ['another peer', 'peer.code', 'a'.repeat(16)],
  ])('%s is rejected (exit code 3)', async (_, field, value) => {
    const paths = copiesOf(kind);
    edit(paths[1]!, field.split('.'), value);
    const { code, out, err } = await merge(paths);
    expect([code, out]).toEqual([3, '']);
    expect(err).toContain(`2.journal: at ${field}: found `);
    expect(err).toMatch(/, expected .*, as in .*1\.journal/);
  });

  ciTest('a shard of another split is rejected (exit code 3)', async () => {
    const [first] = copiesOf(kind, [1]);
    const other = temporaryFolder();
    await run(...`${command} --shard 4/4 --results ${other}`.split(' '));
    const { code, err } = await merge([first!, other]);
    expect(err).toMatch(/at request\.shard\.count: found [34], expected [34], as in /);
    expect(code).toBe(3);
  });

  test('a duplicate shard is rejected (exit code 3)', async () => {
    const [first, ...others] = copiesOf(kind);
    const folder = join(first!, '..', 'again');
    mkdirSync(folder);
    copyFileSync(first!, join(folder, '1.journal'));
    const { code, err } = await merge([first!, ...others, folder]);
    expect(err).toContain('at request.shard.index: found 1, expected a different shard than');
    expect(code).toBe(3);
  });

  ciTest('the shards of another kind are rejected (exit code 3)', async () => {
    const other = KINDS.find((each) => each !== kind)!;
    const [first] = copiesOf(kind, [1]);
    const strange = join(first!, '..', '2.journal');
    copyFileSync(copiesOf(other, [2])[0]!, strange);
    const { code, err } = await merge([first!, strange]);
    expect(err).toContain(
      `2.journal: at kind: found "${other}", expected "${kind}", as in ${first}`,
    );
    expect(code).toBe(3);
  });

  ciTest('damaged results are read, or rejected with a reason', async () => {
    const [path] = copiesOf(kind, [1]);
    const text = JSON.stringify(JSON.parse(readFileSync(path!, 'utf8')), null, 1);
    const codes = new Set<number>();
    for (let number = 0; number < MUTANTS; number++) {
      const mutant = mutantOf([text], 0, number);
      writeFileSync(path!, mutant);
      const { code, err } = await merge([path!]);
      // Exit code 2: the regressions differ from those that the file names.
      const isKnown = [0, 1, 2, 3, 4, 5, 6].includes(code);
      expect({ isKnown, mutant, code, err }).toEqual({ isKnown: true, mutant, code, err });
      codes.add(code);
    }
    expect(codes).toContain(3);
  });
});

test('options of other kinds are rejected (exit code 2)', async () => {
  const { code, err } = await run('merge', ...copiesOf('lab'), '--strict');
  expect(err).toContain('--strict: found "results of lab", expected those of fuzz or coverage');
  expect(code).toBe(2);
});

test.each([
  ['fuzz', '--reporter=json='],
  ['lab', '--reporter=console='],
  ['coverage', '--html='],
  ['bugs', '--json='],
])('a report on %s does not replace a result: %s (exit code 2)', async (kind, option) => {
  const paths = copiesOf(kind);
  const before = readFileSync(paths[1]!, 'utf8');
  const { code } = await run('merge', join(paths[0]!, '..'), option + paths[1]!);
  expect(readFileSync(paths[1]!, 'utf8')).toBe(before);
  expect(code).toBe(2);
});

describe('results of several campaigns', () => {
  /** Shards 1 to 3 of the current code, and shard 1 of other code. */
  function mixed(): string {
    const [first] = copiesOf('lab');
    const old = join(first!, '..', '0.journal');
    copyFileSync(first!, old);
    edit(old, ['peer', 'code'], 'a'.repeat(16));
    edit(old, ['written'], '2020-01-02T03:04:05.000Z');
    return join(first!, '..');
  }

  test('are listed, with a command that merges the current one', async () => {
    const { code, err } = await run('merge', mixed(), '--reporter', 'console');
    expect(code).toBe(3);
    expect(err).toMatch(
      /Found 2 campaigns.*1 of 3 shards, 2020-01-02 03:04 UTC.*ran with other code.*3 of 3 shards/s,
    );
    const commands = err.match(/merge --campaign .*/g)!;
    expect(commands).toEqual([expect.stringMatching(/ --reporter console$/)]);
    const chosen = await run(...commands[0].split(' '));
    expect([chosen.code, chosen.out]).toEqual([0, expect.stringContaining('3 runs')]);
  });

  test('an unknown id is rejected, and the known ones are listed (exit code 2)', async () => {
    const { code, err } = await run('merge', mixed(), '--campaign', 'none');
    expect([code, err]).toEqual([2, expect.stringContaining('Found 2 campaigns')]);
    expect(err).not.toContain('--campaign none');
  });
});
