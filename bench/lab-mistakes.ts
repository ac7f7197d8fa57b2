/**
 * Measures how soon `fuzz` and `lab` find the mistakes of lab/go/testing/mistakes.ts. It needs Linux and
 * Go, and builds the command line if the sources have changed.
 *
 *     node --import tsx bench/lab-mistakes.ts [NAME...] [OPTIONS]
 *
 *     --scenario S   the scenario of `fuzz` (default: lab-3); repeat it for more columns
 *     --runs N       the seeds of each campaign of `fuzz` (default: 150)
 *     --seconds N    the CPU seconds that `lab` gets for the mistake's part (default: 20)
 *     --no-lab       omit the column of `lab`
 *     --correct      instead print the verdicts of `fuzz` on the correct solutions and their variants
 *
 * A NAME selects a mistake, a variant or all rows of one solution. With `--correct`, the exit code is 1 if
 * a row has a violation, or if a finished solution does not pass.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { MISTAKE_TABLES, type Mistake } from '../lab/go/testing/mistakes.ts';
import { SOLUTION, writeSolution, type Change } from '../lab/go/testing/solution.ts';
import { LEGAL_VARIANTS, UNFINISHED } from '../lab/go/testing/variants.ts';
import { ExitCode } from '../lib/node/exit-codes.ts';
import { cpuSecondsOf } from './planted.ts';
import { ROOT } from './revision.ts';

const PROGRAM = join(ROOT, 'tools/build/run-cached.js');
const POLL_MS = 100;

/** A program to test, which becomes one row. */
interface Subject {
  /** The name of the solution's table. */
  readonly solution: string;
  readonly name: string;
  readonly file: string;
  readonly changes: readonly Change[];
}

/** The members of the JSON report that the tables use. */
interface Report {
  readonly exitCode: number;
  readonly summary: string;
  readonly counts: { readonly runs: number };
  readonly failures: readonly { readonly seed: string; readonly property: string }[];
}

const { values: options, positionals: names } = parseArgs({
  options: {
    scenario: { type: 'string', multiple: true, default: ['lab-3'] },
    runs: { type: 'string', default: '150' },
    seconds: { type: 'string', default: '20' },
    'no-lab': { type: 'boolean', default: false },
    correct: { type: 'boolean', default: false },
  },
  allowPositionals: true,
});

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

/** Returns the subjects that the arguments name, or all of them if there are no arguments. */
function select<T extends Subject>(all: readonly T[]): readonly T[] {
  const known = new Set(all.flatMap(({ solution, name }) => [solution, name]));
  const unknown = names.filter((name) => !known.has(name));
  if (unknown.length > 0)
    refuse(`unknown: ${unknown.join(', ')}; there are ${[...known].join(', ')}`);
  return all.filter(
    ({ solution, name }) => names.length === 0 || names.includes(solution) || names.includes(name),
  );
}

/**
 * Runs a command on the solution in `cwd`, and interrupts it after `limitS` CPU seconds. The compilers
 * are other processes, so their time does not count. Throws Error if the command writes no report.
 */
async function run(cwd: string, args: readonly string[], limitS = Infinity): Promise<Report> {
  const file = join(cwd, 'report.json');
  rmSync(file, { force: true });
  const common = ['--peer', 'raft', '--no-config', '--jobs', '1', '--reporter', `json=${file}`];
  const child = spawn(process.execPath, [PROGRAM, ...args, ...common], {
    cwd,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  const timer = setInterval(() => {
    if (!child.killed && cpuSecondsOf(child.pid!).own >= limitS) child.kill('SIGINT');
  }, POLL_MS);
  child.on('exit', () => clearInterval(timer));
  await new Promise((done) => child.on('close', done));
  if (!existsSync(file)) throw new Error(`'${args.join(' ')}' wrote no report:\n${errors}`);
  return JSON.parse(readFileSync(file, 'utf8')) as Report;
}

/** Returns a report of `fuzz` for each scenario, followed by one of `lab` if `part` is given. */
async function measure({ file, changes }: Subject, part?: Mistake['part']): Promise<Report[]> {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
  try {
    writeSolution(cwd, changes, file);
    const fuzz = ['fuzz', '--runs', options.runs, '--no-shrink', '--scenario'];
    const reports: Report[] = [];
    for (const scenario of options.scenario) reports.push(await run(cwd, [...fuzz, scenario]));
    if (part !== undefined)
      reports.push(await run(cwd, ['lab', `3${part}`, '--seeds', '1..'], Number(options.seconds)));
    return reports;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

function hasFailure({ failures }: Report): boolean {
  return failures.length > 0;
}

/** Names the first failing seed with its check or test. A campaign without one gives its verdict. */
function describe({ failures: [first], exitCode, summary, counts }: Report): string {
  if (first !== undefined) return `seed ${first.seed}: ${first.property}`;
  const hasPassed = exitCode === ExitCode.Pass || exitCode === ExitCode.Interrupted;
  return hasPassed ? `passes ${counts.runs} runs` : summary;
}

function printRow(cells: readonly string[]): void {
  console.log(`| ${cells.join(' | ')} |`);
}

function printHeader(cells: readonly string[]): void {
  printRow(cells);
  printRow(cells.map(() => '---'));
}

const FUZZ_COLUMNS = options.scenario.map((scenario) => `${scenario}, ${options.runs} seeds`);

async function printMistakes(): Promise<void> {
  const subjects = select(
    Object.entries(MISTAKE_TABLES).flatMap(([solution, { file, mistakes }]) =>
      Object.entries(mistakes).map(([name, mistake]) => ({ solution, name, file, ...mistake })),
    ),
  );
  const hasLab = !options['no-lab'];
  const columns = [...FUZZ_COLUMNS, ...(hasLab ? [`lab, ${options.seconds} CPU seconds`] : [])];
  printHeader(['solution', 'mistake', 'part', ...columns]);
  const results = new Map<string, Report[][]>();
  for (const subject of subjects) {
    const { solution, name, part } = subject;
    const reports = await measure(subject, hasLab ? part : undefined);
    printRow([solution, name, part, ...reports.map(describe)]);
    results.set(solution, [...(results.get(solution) ?? []), reports]);
  }
  for (const [solution, rows] of results) {
    const found = columns.map((_, at) => rows.filter((row) => hasFailure(row[at]!)).length);
    printRow([solution, 'found', '', ...found.map((count) => `${count} of ${rows.length}`)]);
  }
}

async function printVerdicts(): Promise<void> {
  // Several tables plant their mistakes in the same solution.
  const tables = Object.entries(MISTAKE_TABLES).filter(
    ([, { file }], at, all) => all.findIndex(([, other]) => other.file === file) === at,
  );
  const subjects = select(
    tables.flatMap(([solution, { file }]) => {
      const variants = {
        unchanged: [],
        ...(file === SOLUTION && { ...LEGAL_VARIANTS, ...UNFINISHED }),
      };
      return Object.entries<readonly Change[]>(variants).map(([name, changes]) => ({
        solution,
        name,
        file,
        changes,
      }));
    }),
  );
  printHeader(['solution', 'variant', ...FUZZ_COLUMNS]);
  const accepted = FUZZ_COLUMNS.map(() => 0);
  for (const subject of subjects) {
    const reports = await measure(subject);
    printRow([subject.solution, subject.name, ...reports.map(describe)]);
    for (const [at, { exitCode }] of reports.entries()) {
      const isExcused = subject.name in UNFINISHED && exitCode === ExitCode.Untested;
      if (exitCode === ExitCode.Pass || isExcused) accepted[at]!++;
      else process.exitCode = 1;
    }
  }
  printRow(['all', 'as expected', ...accepted.map((count) => `${count} of ${subjects.length}`)]);
}

// Without a valid limit, `lab` would never end.
if (!(Number(options.seconds) > 0)) refuse(`--seconds needs a positive number: ${options.seconds}`);
await (options.correct ? printVerdicts() : printMistakes());
