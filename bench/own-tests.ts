/**
 * Compares a directory's own Go tests under raft-sim with `go test`. It needs a POSIX shell, and for
 * the edition of 2026 the daemons that `make` builds. Run it with `node --import tsx`:
 *
 *     bench/own-tests.ts suite DIR           one pass over the tests, with a warm build
 *     bench/own-tests.ts find DIR TEST       the mean time of five campaigns that stop at a failure
 *     bench/own-tests.ts loop DIR TEST RUNS  the failures in a loop of go test, and its time
 *     bench/own-tests.ts repeat DIR TEST     the hashes of one seed in 100 runs, eight at a time
 *     bench/own-tests.ts cost DIR            the virtual cost of code against its processor time
 *     bench/own-tests.ts rate DIR PART SEEDS REVISION
 *                                            the tests per CPU second of go test and of two versions
 *
 * `suite` and `find` run dist/, so `npm run build` comes first.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runGo, type GoContext } from '../host/toolchain/go.ts';
import { buildTests, runTest } from '../lab/native/index.ts';
import { findLayout } from '../lab/native/layout.ts';
import { policyOf } from '../lab/native/policy.ts';
import { buildRevision, buildWorkingTree } from './revision.ts';

const CORES = availableParallelism();

/** `go test` mostly sleeps, so its runs overlap. Their times are summed as if they did not. */
const OVERLAP = 6;

interface Cost {
  readonly passed: boolean;
  readonly wallS: number;
  readonly cpuS: number;
  readonly output: string;
}

/** Runs a command. Its processor time includes that of its children. */
function measure(command: readonly string[], cwd: string, env = {}): Promise<Cost> {
  const script = '"$@" 2>&1; status=$?; times >&2; exit $status';
  const options = { cwd, env: { ...process.env, ...env }, maxBuffer: Infinity };
  const start = performance.now();
  return new Promise((resolve) => {
    execFile('sh', ['-c', script, 'sh', ...command], options, (error, output, times) => {
      const parts = [...times.matchAll(/(\d+)m([\d.]+)s/g)];
      const cpuS = parts.reduce((sum, [, m, s]) => sum + 60 * Number(m) + Number(s), 0);
      resolve({ passed: error === null, wallS: (performance.now() - start) / 1000, cpuS, output });
    });
  });
}

/** The processor time of the children that have ended. It needs Linux. */
function childrenS(): number {
  const ticks = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ').slice(13, 15);
  return ticks.reduce((sum, each) => sum + Number(each), 0) / 100;
}

function total(costs: readonly Cost[], figure: 'wallS' | 'cpuS'): number {
  return costs.reduce((sum, cost) => sum + cost[figure], 0);
}

async function inParallel<T>(count: number, jobs: number, run: (i: number) => Promise<T>) {
  const results: T[] = [];
  let next = 0;
  const work = async (): Promise<void> => {
    for (let i = next++; i < count; i = next++) results[i] = await run(i);
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return results;
}

function round(value: unknown): unknown {
  return typeof value === 'number' ? Number(value.toFixed(2)) : value;
}

function print(label: string, figures: Readonly<Record<string, unknown>>): void {
  const pairs = Object.entries(figures).map(([name, value]) => `${name}=${String(round(value))}`);
  console.log(label, pairs.join(' '));
}

/** Builds the ordinary test binary, and returns a function that runs it. Its build is not measured. */
function nativeTests(source: string, folder: string): (...args: string[]) => Promise<Cost> {
  const directory = realpathSync(source);
  const context: GoContext = findLayout({ source, directory, env: { PWD: directory } }).context;
  const binary = join(folder, 'native.test');
  runGo(context, ['test', '-c', '-vet=off', '-o', binary, '.']);
  return (...args) => measure([binary, '-test.v', '-test.timeout=10m', ...args], directory);
}

/** Does the same for the command `lab`. */
async function ownTests(
  source: string,
  folder: string,
): Promise<(...args: string[]) => Promise<Cost>> {
  const main = fileURLToPath(new URL('../dist/cli/main.js', import.meta.url));
  const lab = [process.execPath, main, 'lab', '--own-tests', '--peer', realpathSync(source)];
  await buildTests(source);
  return (...args) => measure([...lab, ...args], folder);
}

async function suite(source: string, folder: string): Promise<void> {
  const native = nativeTests(source, folder);
  const lab = await ownTests(source, folder);
  const ours = await lab();
  print('raft-sim', {
    passed: ours.passed,
    wallS: ours.wallS,
    cpuS: ours.cpuS,
    load: loadavg()[0],
  });
  const { passed, wallS, cpuS, output } = await native();
  print('go test', { passed, wallS, cpuS, failed: output.match(/(?<=--- FAIL: )\S+/g) ?? 'none' });
  print('ratios', { wall: wallS / ours.wallS, cpu: cpuS / ours.cpuS });
}

/** The campaigns use other seeds than the first thousand, in which the failure was discovered. */
async function find(source: string, folder: string, test: string): Promise<void> {
  const lab = await ownTests(source, folder);
  const costs = await inParallel(5, 1, (i) =>
    lab(test, '--seeds', `${(i + 1) * 10_000 + 1}..`, '--max-failures', '1', '--time', '1m'),
  );
  const counts = costs.map(({ output }) => /(?:failed|passed) \d+ of ([\d,]+)/.exec(output)?.[1]);
  const sites = costs.flatMap(({ output }) => /(?<= 1 x )\S+(?=:)/.exec(output) ?? []);
  print('raft-sim', {
    failures: sites.length,
    runs: counts.join('+'),
    wallS: total(costs, 'wallS') / sites.length,
    cpuS: total(costs, 'cpuS') / sites.length,
    sites: [...new Set(sites)],
    load: loadavg()[0],
  });
}

async function loop(source: string, folder: string, test: string, runs: number): Promise<void> {
  const native = nativeTests(source, folder);
  const costs = await inParallel(runs, OVERLAP, () => native(`-test.run=^${test}$`));
  const failed = costs.filter(({ passed }) => !passed);
  print('go test', {
    runs,
    failures: failed.length,
    // A loop runs one test on each core.
    wallS: total(costs, 'wallS') / CORES,
    cpuS: total(costs, 'cpuS'),
    sites: [...new Set(failed.map(({ output }) => /\w+\.go:\d+|apply error/.exec(output)?.[0]))],
    load: loadavg()[0],
  });
}

async function repeat(source: string, test: string): Promise<void> {
  const build = await buildTests(source);
  const runs = await inParallel(100, 8, () => runTest(build, test, 1n));
  const hashes = [...new Set(runs.map(({ hash }) => hash))];
  print(build.toolchain, { hashes, switches: runs[0]!.switches, load: loadavg()[0] });
}

async function calibration(source: string): Promise<void> {
  const build = await buildTests(source);
  const startS = childrenS();
  let virtualS = 0;
  for (const test of build.tests) {
    const { workUs } = await runTest(build, test, 1n);
    virtualS += workUs / 1e4 / policyOf(test, 1n, build).costPercent;
  }
  const cpuS = childrenS() - startS;
  print('cost', { virtualS, cpuS, ratio: virtualS / cpuS });
}

const PAIRS = 3;

/** Times whole commands with warm builds. Their reports must have the same hash. */
async function rate(source: string, folder: string, part: string, seeds: number, revision: string) {
  const tests = (await buildTests(source)).tests.filter((name) => name.includes(part));
  const words = ['lab', ...tests, '--own-tests', '--peer', realpathSync(source), '--jobs', '1'];
  const sides = [buildRevision(revision), buildWorkingTree()].map(({ directory }) => {
    const lab = [process.execPath, join(directory, 'dist/cli/main.js'), ...words, '--seeds'];
    return { run: (last: number) => measure([...lab, `1..${last}`], folder), costs: [] as Cost[] };
  });
  for (const { run } of sides) await run(1);
  for (let pair = 0; pair < PAIRS; pair++)
    for (const { run, costs } of pair % 2 === 0 ? sides : sides.toReversed())
      costs.push(await run(seeds));
  const [old, now] = [sides[0]!.costs, sides[1]!.costs];
  const all = [...old, ...now];
  const rateOf = (costs: readonly Cost[]): number =>
    (PAIRS * seeds * tests.length) / total(costs, 'cpuS');
  print(`lab ${part}`, {
    passed: all.every(({ passed }) => passed),
    hashes: [...new Set(all.map(({ output }) => /Hash +(\w+)/.exec(output)?.[1]))],
    ratios: now.map(({ cpuS }, i) => round(cpuS / old[i]!.cpuS)),
    [`${revision}PerS`]: rateOf(old),
    perS: rateOf(now),
  });
  const native = nativeTests(source, folder);
  const real = await inParallel(tests.length, OVERLAP, (i) => native(`-test.run=^${tests[i]}$`));
  const passed = real.every((each) => each.passed);
  print('go test', {
    passed,
    perS: tests.length / total(real, 'cpuS'),
    wallS: total(real, 'wallS'),
  });
}

async function dispatch([mode, source = '', test = '', runs = '100', revision = '']: string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
  try {
    if (mode === 'suite') await suite(source, folder);
    else if (mode === 'find') await find(source, folder, test);
    else if (mode === 'loop') await loop(source, folder, test, Number(runs));
    else if (mode === 'repeat') await repeat(source, test);
    else if (mode === 'cost') await calibration(source);
    else if (mode === 'rate') await rate(source, folder, test, Number(runs), revision);
    else throw new Error('expected suite, find, loop, repeat, cost or rate, and a directory');
  } finally {
    rmSync(folder, { recursive: true });
  }
}

await dispatch(process.argv.slice(2));
