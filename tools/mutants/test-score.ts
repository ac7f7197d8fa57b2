/**
 * Measures how many mutants of some source files their tests notice, and prints the survivors.
 *
 *     npm run mutants:tests -- campaign/verdict.ts campaign/verdict.test.ts
 *     npm run mutants:tests -- --sample 100 --seed 7 SOURCES TESTS
 *     npm run mutants:tests -- --only 3fa2c1,90b7de --reload SOURCES TESTS
 *     npm run mutants:tests -- --since REVISION --sample 40
 *
 * `--since` adds the product's lines that are newer than a revision to the sources. Without test
 * files, the chosen mutants are only listed.
 *
 * A mutant may survive only because a cache is already full. `--reload` rules that out: it loads
 * each test file afresh for every survivor, which is slow.
 *
 * A source may have a range of lines, as in `a.ts:10-20`. The test files run in the given order,
 * so list the fast ones first. Only code in Jest's own process is mutated, and not the built
 * program. With PREBUILT=1, that is the result of `npm run build`. The exit code is 1 if a test
 * fails by itself.
 */
import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { runCLI } from 'jest';
import base from '../../jest.config.ts';
import { addedLines } from './added-lines.ts';
import type { Trial } from './environment.ts';
import { instrument, type Mutant } from './mutants.ts';
import { Switchboard } from './switchboard.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string' },
    reload: { type: 'boolean', default: false },
    sample: { type: 'string', default: 'Infinity' },
    since: { type: 'string' },
    seed: { type: 'string', default: '1' },
  },
});
const tests = positionals.filter((path) => path.endsWith('.test.ts'));
const targets = positionals
  .filter((path) => !tests.includes(path))
  .map((target) => /^(.*?)(?::(\d+)-(\d+))?$/.exec(target)!)
  .map(([, path, from = 0, to = Infinity]) => ({ path: path!, from: +from, to: +to }));
if (values.since !== undefined) targets.push(...addedLines(values.since));
const { mutants: all, sources } = await instrument([...new Set(targets.map(({ path }) => path))]);
const mutants = all.filter(({ file, line }) =>
  targets.some(({ path, from, to }) => file === path && line >= from && line <= to),
);

// Ranking by a hash keeps most of a sample in place when the sources change a little.
const rankOf = ({ id }: Mutant): number =>
  createHash('sha1').update(`${values.seed} ${id}`).digest().readUInt32BE();
const chosen = mutants
  .filter(({ id }) => values.only?.split(',').includes(id) ?? true)
  .sort((a, b) => rankOf(a) - rankOf(b))
  .slice(0, Number(values.sample));
if (chosen.length === 0)
  throw new Error('Give sources and options that select at least one mutant');

function describe({ id, file, line, original, replacement }: Mutant): string {
  return `${id} ${file}:${line}: ${original.slice(0, 100)} => ${replacement.slice(0, 100)}`;
}

const board = new Switchboard(all);
// Switches slow the code down, so a file without a chosen mutant stays as it is.
const mutated = [...sources].filter(([path]) => chosen.some(({ file }) => file === path));
const trial: Trial = {
  board,
  sources: new Map(mutated.map(([path, code]) => [resolve(path), board.rewired(code)])),
  alive: new Set(chosen),
  cold: new Set(),
  queue: [],
};
Reflect.set(globalThis, 'mutantTrial', trial);

const config = JSON.stringify({
  ...base,
  rootDir: resolve(),
  // The mutants are built into the modules of the sandbox.
  testRunner: 'jest-circus/runner',
  testEnvironment: '<rootDir>/tools/mutants/environment.ts',
  // Jest starts once for each file, so this script builds one program for all of them.
  globalSetup: undefined,
  globalTeardown: undefined,
  // One test is repeated for many mutants within this time.
  testTimeout: 3_600_000,
  reporters: [],
  sandboxInjectedGlobals: [...base.sandboxInjectedGlobals!, 'board'],
}).replace('"@swc/jest"', '"<rootDir>/tools/mutants/transformer.js"');

/** Runs the files in this process, and returns Jest's messages about those that fail. */
async function runJest(paths: string[]): Promise<string[]> {
  // With `ci`, Jest never stores a mutant's output as a new snapshot.
  const argv = { $0: 'jest', _: paths, config, ci: true, runInBand: true, runTestsByPath: true };
  const { results } = await runCLI(argv, [resolve()]);
  if (results.testResults.length < paths.length) return [`Jest does not run ${paths[0]}`];
  return results.testResults.flatMap(({ failureMessage }) => failureMessage || []);
}

/** Loads the global set-up or teardown that Jest's configuration names. Both are synchronous. */
async function loadHook(path: string): Promise<() => void> {
  const hook = (await import(path.replace('<rootDir>', '../..'))) as { default: () => void };
  return hook.default;
}

if (tests.length > 0) {
  const setUp = await loadHook(base.globalSetup!);
  setUp();
  process.on('exit', await loadHook(base.globalTeardown!));
}

for (const path of tests) {
  if (trial.alive.size === 0) break;
  trial.cold.clear();
  const [failure] = await runJest([path]);
  if (failure !== undefined) throw new Error(`${path} fails without a mutant:\n${failure}`);
  trial.queue.push(...[...trial.alive].filter((each) => values.reload || trial.cold.has(each)));
  const reloads = trial.queue.length;
  if (reloads > 0) await runJest(trial.queue.map(() => path));
  console.error(`${path}: ${trial.alive.size} left, after ${reloads} reloads`);
}

const survivors = mutants.filter((each) => trial.alive.has(each));
if (tests.length === 0) {
  for (const each of survivors) console.log(describe(each));
  console.log(
    `These are ${chosen.length} of ${mutants.length} mutants. Give test files to try them.`,
  );
} else {
  for (const each of survivors) console.log(`SURVIVES ${describe(each)}`);
  const noticed = chosen.length - survivors.length;
  console.log(`The tests notice ${noticed} of ${chosen.length} mutants, out of ${mutants.length}.`);
}
