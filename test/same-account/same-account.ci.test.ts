/** The command, `fuzz()`, a property and `replay` give one configuration the same verdict, and name the same gaps. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { hostWithheld, WITHHELD_RUN } from '../generated-classes/withheld.ts';
import { PACKAGE } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';
import { runInFolder } from '../command-in-folder.ts';

const IMPORTS = `import { breach, defineConfig, invariant, raft } from 'raft-sim';
  import { hostRaft } from 'raft-sim/host';`;

const NOBODY_LEADS = `invariant({
  name: 'Nobody Leads', kind: 'local', statement: '', source: '',
  breaches: { led: breach({ words: () => 'A server leads.' }) },
  onElected: () => ({ code: 'led', facts: {} }),
})`;

/** The model has too many states for the search, and accepts no seventh operation. */
const UNDECIDABLE = `{
  name: 'wide', initial: 1, request: () => 0, apply: (state) => [state, 0],
  nextStates: (state) => state >= 8 ** 6 ? [] : Array.from({ length: 8 }, (_, i) => 8 * state + i),
  replica: { initial: 0, apply: (state) => [state, 0] },
}`;

/** Each has its configuration, its verdict, and gaps that it must have. */
const CASES = {
  undeclared: [
    `{ peer: { ...raft, name: 'mine', claims: undefined }, scenario: 'portfolio', without: ['Log Matching'] }`,
    'PASS',
    ['claims', 'reads, membership changes', 'replies to clients', 'Log Matching (disabled)'],
  ],
  invariant: [
    `{ peer: raft, scenario: 'calm', invariants: [${NOBODY_LEADS}] }`,
    'Nobody Leads',
    [],
  ],
  template: [
    `{ peer: await hostRaft({ entry: 'wal-adapter.ts', files: 'kill', name: 'mine' }), scenario: 'calm@uniform' }`,
    'PASS',
    ['your Raft (raft.ts', 'power loss', 'disk errors'],
  ],
  undecided: [
    `{ peer: { ...raft, name: 'mine', service: ${UNDECIDABLE} }, scenario: 'short',
      scenarios: [{ ...calm, name: 'short', draw: (seed, n) => shorten(calm.draw(seed, n)) }] }`,
    'PASS',
    ['undecided histories'],
  ],
  withheld: [
    `{ peer: await hostRaft({ entry: 'generated.js', acknowledges: 'committed', learners: false }), scenario: 'saved',
      scenarios: [{ ...calm, name: 'saved', draw: () => saved }] }`,
    'INCOMPLETE',
    [],
  ],
};

const HELPERS = `import { scenarioNamed } from 'raft-sim';
  import { schedulesFrom } from 'raft-sim/property';
  const calm = scenarioNamed('calm');
  const [{ scenario, seed, ...saved }] = schedulesFrom('withheld.json');
  const shorten = ({ config }) => ({ config: { ...config, healAtUs: 1e6, durationUs: 1e6 }, faults: [] });`;

const cwd = temporaryFolder();
let accounts;

beforeAll(async () => {
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'));
  symlinkSync(resolve('node_modules/fast-check'), join(cwd, 'node_modules/fast-check'));
  const copied = ['raft.ts', 'wal.ts', 'wal-adapter.ts', 'adapter.ts'];
  writeFiles(cwd, {
    ...Object.fromEntries(
      copied.map((name) => [name, readFileSync(`examples/class/${name}`, 'utf8')]),
    ),
    ...Object.fromEntries(
      Object.entries(CASES).map(([name, [config]]) => [
        `${name}.config.mjs`,
        `${IMPORTS}\n${HELPERS}\nexport default defineConfig(${String(config)});`,
      ]),
    ),
    'withheld.json': readFileSync(`test/guests/runs/${WITHHELD_RUN}.json`, 'utf8'),
    'library.mjs': readFileSync('test/same-account/library.mjs', 'utf8'),
  });
  await hostWithheld(cwd);
  const args = ['library.mjs', ...Object.keys(CASES)];
  accounts = JSON.parse(execFileSync(process.execPath, args, { cwd, encoding: 'utf8' }));
});

const unwrapped = (text: string) => text.replaceAll(/\n {12,}/g, ' ');

/** The gaps in the rows of a report, without their remedies. */
const gapsIn = (report: string) =>
  [...unwrapped(report).matchAll(/^ +Not tested +([^(:\n][^(:\n]*(?:\(.*?\)(?=:|$))?)/gm)].map(
    ([, gap]) => gap,
  );

/** Only a campaign is meant to reach these. */
const OF_CAMPAIGN = /^(?:faults|situations|snapshots)\b|\(never triggered\)$/;

/** A single run has other counts. */
const namesOf = (gaps) => gaps.map((gap) => gap.replaceAll(/\d+/g, 'N'));

test.each(Object.entries(CASES))('the configuration %s', async (name, [, verdict, expected]) => {
  const { seeds, summary, property, accepting } = accounts[name];
  const shared = `--config ${name}.config.mjs --servers 3 --verbose`;
  const commandOf = (words: string) => runInFolder(`${words} ${shared}`.split(' '), { cwd });
  const list = seeds.toSorted((a, b) => a - b).join(',');
  const command = await commandOf(`fuzz --jobs 1 --no-shrink --seeds ${list}`);
  const replay = await commandOf(`replay ${seeds.at(-1)}`);

  const code = { PASS: 0, INCOMPLETE: 6 }[verdict] ?? 1;
  expect([command.code, replay.code, accepting.failed]).toEqual([code, code, code !== 0]);
  for (const text of [command.out, replay.out, summary, property.error ?? 'PASS']) {
    expect(text).toContain(verdict);
    if (code === 6) expect(text).toContain('`show`');
  }
  if (code !== 0) return;

  const gaps = gapsIn(command.out);
  for (const each of expected) expect(gaps).toContainEqual(expect.stringContaining(each));
  expect(gapsIn(summary)).toEqual(gaps);
  expect(property.warnings).toEqual([expect.stringContaining(`mine: ${gaps.join('; ')}.`)]);
  expect(namesOf(gapsIn(replay.out))).toEqual(
    namesOf(gaps.filter((gap) => !OF_CAMPAIGN.test(gap))),
  );
  expect(accepting.warnings).toEqual([]);
});

test('a withheld violation leaves crash points and a regression incomplete', async () => {
  const file = readFileSync(join(cwd, 'withheld.json'), 'utf8').replace(
    /"scenario": ?"test"/,
    '"scenario":"saved"',
  );
  writeFiles(cwd, { 'saved/withheld.json': file });
  for (const words of [
    'crash-points saved/withheld.json --limit 1',
    'fuzz --regressions saved --runs 1 --servers 3',
  ]) {
    const { code, out } = await runInFolder(
      `${words} --jobs 1 --config withheld.config.mjs`.split(' '),
      { cwd },
    );
    expect([code, out]).toEqual([6, expect.stringMatching(/INCOMPLETE: .*cannot be decided/)]);
  }
});

describe('a test that takes only `scenario` and `without` from the configuration', () => {
  const TEST = `import * as fc from 'fast-check';
    import { raft } from 'raft-sim';
    import { expectSafe, runs } from 'raft-sim/property';
    import config from './raft-sim.config.mjs';
    const { scenario, without } = config;
    const anyRun = runs(raft, { scenario, without, failures: null });
    await fc.assert(fc.property(anyRun, expectSafe), { numRuns: 20, plugins: [fc.defaultReporter({ includeErrorInReport: true })] });`;

  test.each([
    ['is defined', `defineConfig({ peer: raft, invariants })`, 'Nobody Leads'],
    ['is a plain object', `{ peer: raft, invariants }`, 'runs(config)'],
    ['is a copy', `{ ...defineConfig({ peer: raft }), invariants }`, 'runs(config)'],
    [
      'is a copy with a list',
      `{ ...defineConfig({ peer: raft, without: [] }), invariants }`,
      'runs(config)',
    ],
  ])('fails if that %s', (_, config, expected) => {
    const folder = writeFiles(join(cwd, 'earlier'), {
      'raft-sim.config.mjs': `${IMPORTS} const invariants = [${NOBODY_LEADS}]; export default ${config};`,
      'test.mjs': TEST,
    });
    const { status, stderr } = spawnSync(process.execPath, ['test.mjs'], {
      cwd: folder,
      encoding: 'utf8',
    });
    expect([status, stderr]).toEqual([1, expect.stringContaining(expected)]);
  });
});
