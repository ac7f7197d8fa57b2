/**
 * Measures how long a user waits for the command `fuzz`, a property in Jest and the function `fuzz`.
 *
 *     node --import tsx bench/waits.ts CORRECT FAULTY [ROUNDS]
 *
 * The arguments are the folders of a correct Raft and a faulty one. Each has a `raft-sim.config.ts`, and finds raft-sim,
 * fast-check, Jest, `@swc/jest` and tsx among its packages. A solution of the lab in Go must be in
 * `raft/`, because Jest cannot load a configuration that awaits `goLab`. Every figure is the median wall-clock
 * time of a new process. The interfaces take turns, after one round that fills the caches.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { median } from './rounds.ts';

const RUNS = 100;

/** The command begins a line with this word at its first violation, and the scripts below do the same. */
const MARK = 'VIOLATION';

const [correct, faulty, rounds = '3'] = process.argv.slice(2);
if (correct === undefined || faulty === undefined)
  throw new Error('expected CORRECT FAULTY [ROUNDS]');

/** Defines `load`, which resolves to what is tested. */
const LOAD = existsSync(join(correct, 'raft/raft.go'))
  ? "import { loadLabPeer } from 'raft-sim/regression'; const load = () => loadLabPeer('raft');"
  : "import config from './raft-sim.config.ts'; const load = async () => config;";

const SCRIPTS = {
  'jest.config.json': '{ "preset": "raft-sim", "testMatch": ["**/wait.test.ts"] }',
  'wait.test.ts': `${LOAD}
    import * as fc from 'fast-check';
    import { expectSafe, runs } from 'raft-sim/property';
    const predicate = (run) => {
      if (run.violation) process.stdout.write('${MARK}\\n');
      expectSafe(run);
    };
    test('the property', async () => fc.assert(fc.property(runs(await load()), predicate), { numRuns: ${RUNS}, seed: 1 }), 600_000);`,
  'wait.mts': `${LOAD}
    import { fuzz } from 'raft-sim';
    const { verdict, summary } = fuzz(await load(), { runs: ${RUNS}, shrink: process.argv[2] !== 'first' });
    console.log(verdict === 'pass' ? '' : '${MARK}', summary);
    process.exitCode = verdict === 'pass' ? 0 : 1;`,
};

interface Wait {
  readonly toViolationS: number;
  readonly toEndS: number;
}

/** Runs Node in a copy of `project`, so that it meets no stored failure. Throws Error unless it exits with `code`. */
async function wait(project: string, words: readonly string[], code: number): Promise<Wait> {
  // The copy always has the same path, because the caches depend on it.
  const cwd = `${resolve(project)}.measured`;
  cpSync(project, cwd, { recursive: true });
  try {
    for (const [name, text] of Object.entries(SCRIPTS)) writeFileSync(join(cwd, name), text);
    const startMs = performance.now();
    const spentS = (): number => (performance.now() - startMs) / 1_000;
    const child = spawn(process.execPath, words, { cwd, stdio: ['ignore', 'pipe', 'ignore'] });
    let toViolationS = Infinity;
    createInterface(child.stdout).on('line', (line) => {
      if (line.startsWith(MARK)) toViolationS = Math.min(toViolationS, spentS());
    });
    await once(child, 'close');
    if (child.exitCode !== code || (code === 1) !== toViolationS < Infinity)
      throw new Error(`${words.join(' ')} has ended otherwise than expected in ${project}`);
    return { toViolationS, toEndS: spentS() };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

const packages = createRequire(resolve(correct, 'package.json'));
const inPackage = (name: string, path: string): string =>
  join(dirname(packages.resolve(`${name}/package.json`)), path);

/** The function returns only when it has finished, so its first violation is that of a call which does not shrink. */
const INTERFACES: Record<string, { readonly words: string[]; readonly first?: string }> = {
  command: { words: [inPackage('raft-sim', 'dist/cli/main.js'), 'fuzz', '--runs', `${RUNS}`] },
  property: { words: [inPackage('jest', 'bin/jest.js')] },
  function: { words: ['--import', 'tsx', 'wait.mts'], first: 'first' },
};

const rows = new Map(Object.keys(INTERFACES).map((name): [string, number[][]] => [name, []]));
for (let round = 0; round <= Number(rounds); round++) {
  for (const [name, { words, first }] of Object.entries(INTERFACES)) {
    const report = await wait(faulty, words, 1);
    const { toViolationS } =
      first === undefined ? report : await wait(faulty, [...words, first], 1);
    const pass = await wait(correct, words, 0);
    if (round > 0) rows.get(name)!.push([toViolationS, report.toEndS, pass.toEndS]);
  }
}
console.log(['seconds', 'violation', 'report', `${RUNS} runs`].join('\t'));
for (const [name, all] of rows) {
  const medians = all[0]!.map((_, column) => median(all.map((row) => row[column]!)));
  console.log([name, ...medians.map((seconds) => seconds.toFixed(2))].join('\t'));
}
