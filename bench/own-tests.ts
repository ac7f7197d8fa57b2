/**
 * Compares a directory's own Go tests under raft-sim with `go test`. It needs a POSIX shell, and for
 * the edition of 2026 the daemons that `make` builds. Run it with `node --import tsx`:
 *
 *     bench/own-tests.ts suite DIR                 one pass over the tests, with a warm build
 *     bench/own-tests.ts rare DIR TEST SEEDS RUNS  the time to a failure, with SEEDS and with RUNS of go test
 *     bench/own-tests.ts repeat DIR TEST           the hashes of one seed in 100 runs, eight at a time
 *     bench/own-tests.ts cost DIR                  the virtual cost of code against its processor time
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { runGo, type GoContext } from '../host/toolchain/go.ts';
import { buildTests, runTest } from '../lab/native/index.ts';
import { findLayout } from '../lab/native/layout.ts';
import { policyOf } from '../lab/native/policy.ts';
import { buildWorkingTree } from './revision.ts';

const CORES = availableParallelism();

/** `go test` mostly sleeps, so its runs overlap. Their times are summed as if they did not. */
const OVERLAP = 12;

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

/** The processor time of this process and of the children that have ended. It needs Linux. */
function usedS(childrenOnly = false): number {
  const ticks = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ').slice(11, 15);
  return ticks.slice(childrenOnly ? 2 : 0).reduce((sum, each) => sum + Number(each), 0) / 100;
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

async function suite(source: string, folder: string): Promise<void> {
  const native = nativeTests(source, folder);
  const main = join(buildWorkingTree().directory, 'dist/cli/main.js');
  const lab = [process.execPath, main, 'lab', '--own-tests', '--peer', realpathSync(source)];
  await buildTests(source);
  const ours = await measure(lab, folder);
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

async function rare(source: string, folder: string, test: string, seeds: number, runs: number) {
  const build = await buildTests(source);
  const [start, startS] = [performance.now(), usedS()];
  const failures: { readonly atS: number; readonly site: string }[] = [];
  await inParallel(seeds, CORES, async (i) => {
    const run = await runTest(build, test, BigInt(i + 1));
    const atS = (performance.now() - start) / 1000;
    if (run.outcome === 'failed') failures.push({ atS, site: run.failure.site });
  });
  const [wallS, cpuS] = [(performance.now() - start) / 1000, usedS() - startS];
  const sites = [...new Set(failures.map(({ site }) => site))];
  const firstS = failures[0]?.atS ?? 'never';
  print('raft-sim', {
    seeds,
    failures: failures.length,
    firstS,
    wallS,
    cpuS,
    sites,
    load: loadavg()[0],
  });

  const native = nativeTests(source, folder);
  const costs = await inParallel(runs, OVERLAP, () => native(`-test.run=^${test}$`));
  // A loop runs one test on each core.
  const loopS = (some: readonly Cost[]): number =>
    some.reduce((sum, cost) => sum + cost.wallS, 0) / CORES;
  const failed = costs.filter(({ passed }) => !passed);
  const first = costs.findIndex(({ passed }) => !passed);
  print('go test', {
    runs,
    failures: failed.length,
    firstS: first < 0 ? 'never' : loopS(costs.slice(0, first + 1)),
    wallS: loopS(costs),
    cpuS: costs.reduce((sum, cost) => sum + cost.cpuS, 0),
    sites: [...new Set(failed.map(({ output }) => /\w+\.go:\d+/.exec(output)?.[0]))],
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
  const startS = usedS(true);
  let virtualS = 0;
  for (const test of build.tests) {
    const { workUs } = await runTest(build, test, 1n);
    virtualS += workUs / 1e4 / policyOf(test, 1n).costPercent;
  }
  const cpuS = usedS(true) - startS;
  print('cost', { virtualS, cpuS, ratio: virtualS / cpuS });
}

async function dispatch([mode, source = '', test = '', seeds = '500', runs = '100']: string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
  try {
    if (mode === 'suite') await suite(source, folder);
    else if (mode === 'rare') await rare(source, folder, test, Number(seeds), Number(runs));
    else if (mode === 'repeat') await repeat(source, test);
    else if (mode === 'cost') await calibration(source);
    else throw new Error('expected suite, rare, repeat or cost, and a directory');
  } finally {
    rmSync(folder, { recursive: true });
  }
}

await dispatch(process.argv.slice(2));
