/** Measures the commands that users run, as whole processes of the built package. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildWorkingTree, type Build } from './revision.ts';
import { alternate, median, ratios } from './rounds.ts';

const ROUNDS = 5;

/** `BUILD` stands for the directory of the build. */
const COMMANDS: readonly string[] = [
  'fuzz --scenario portfolio --servers 5 --seeds 1..8000',
  'fuzz --scenario chaos --seeds 1..600',
  'fuzz --scenario modern --seeds 1..4000',
  'fuzz --scenario portfolio --servers 5 --seeds 1..4000 --peer BUILD/examples/our-raft.ts',
  'lab 2A 2B 2C 2D',
];

/** Makes a process write the resource usage of all its threads to descriptor 3 as it exits. */
const REPORT_USAGE = `data:text/javascript,
  import { writeSync } from 'node:fs';
  import { isMainThread } from 'node:worker_threads';
  if (isMainThread) process.on('exit', () => writeSync(3, JSON.stringify(process.resourceUsage())));`;

interface Cost {
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
  readonly peakMiB: number;
  /** The hash of all runs, which shows whether two builds did the same work. */
  readonly hash: string;
}

/** Runs a command in an empty directory. Throws Error unless it passes. */
export function costOf({ directory }: Build, command: string): Cost {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
  const args = command.split(' ').map((word) => word.replace('BUILD', directory));
  // Only the long summary has the hash.
  if (args[0] === 'fuzz') args.push('--verbose');
  const start = performance.now();
  const { status, output } = spawnSync(
    process.execPath,
    ['--import', REPORT_USAGE, join(directory, 'dist/cli/main.js'), ...args],
    { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe', 'pipe'] },
  );
  const wallSeconds = (performance.now() - start) / 1000;
  rmSync(cwd, { recursive: true });
  const printed = `${output[1]}${output[2]}`;
  if (status !== 0) throw new Error(`'${command}' in ${directory} failed:\n${printed}`);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- REPORT_USAGE printed it
  const usage = JSON.parse(output[3]!) as NodeJS.ResourceUsage;
  return {
    cpuSeconds: (usage.userCPUTime + usage.systemCPUTime) / 1e6,
    wallSeconds,
    peakMiB: usage.maxRSS / 1024,
    hash: printed.match(/\b[0-9a-f]{16}\b/g)?.at(-1) ?? 'none',
  };
}

function cpuOf(costs: readonly Cost[]): number[] {
  return costs.map((cost) => cost.cpuSeconds);
}

function printRow(command: string, build: Build, costs: readonly Cost[], speed: string): void {
  const cells = [
    median(cpuOf(costs)).toFixed(1),
    median(costs.map((cost) => cost.wallSeconds)).toFixed(1),
    median(costs.map((cost) => cost.peakMiB)).toFixed(0),
    [...new Set(costs.map((cost) => cost.hash))].join(', '),
  ];
  console.log(`| ${[command, build.name, ...cells, speed].join(' | ')} |`);
}

/** Prints the median cost of each command, and its speed relative to `other` if that is given. */
export function campaignsCost(other?: Build): void {
  const own = buildWorkingTree();
  console.log('| command | build | CPU s | wall s | peak MiB | hash | runs per CPU s, relative |');
  console.log('| --- | --- | --- | --- | --- | --- | --- |');
  for (const command of COMMANDS) {
    const builds = other === undefined ? [own] : [own, other];
    const measures = builds.map((build) => (): Cost => costOf(build, command));
    const [ours, theirs] = alternate(measures, ROUNDS);
    printRow(command, own, ours!, theirs === undefined ? '' : ratios(cpuOf(theirs), cpuOf(ours!)));
    if (other !== undefined) printRow('', other, theirs!, '1');
  }
}

const WHOLE_COMMAND = 'fuzz --scenario adaptive-5 --seeds 1..3000 --jobs 1';
const PAIRS = 7;

/**
 * Prints the CPU time of one campaign relative to `other`. Unlike a benchmark of the engine, it includes
 * the start of the program and the collection of finished runs.
 */
export function wholeCommandCost(other: Build): void {
  const builds = [buildWorkingTree(), other];
  const measures = builds.map((build) => (): Cost => costOf(build, WHOLE_COMMAND));
  const [ours, theirs] = alternate(measures, PAIRS);
  console.log('| command | build | CPU s | wall s | peak MiB | hash | CPU time, relative |');
  console.log('| --- | --- | --- | --- | --- | --- | --- |');
  printRow(WHOLE_COMMAND, builds[0]!, ours!, ratios(cpuOf(ours!), cpuOf(theirs!)));
  printRow('', other, theirs!, '1');
}

/** Prints the peak memory of a campaign relative to one with a tenth of the seeds. */
export function campaignMemory(): void {
  const build = buildWorkingTree();
  const measures = [80_000, 8_000].map((seeds) => (): number => {
    return costOf(build, `fuzz --scenario portfolio --servers 5 --seeds 1..${seeds}`).peakMiB;
  });
  const [long, short] = alternate(measures, ROUNDS);
  const peaks = `${median(long!).toFixed(0)} / ${median(short!).toFixed(0)} MiB`;
  console.log(`peak memory, 80,000 / 8,000 seeds: ${peaks}, ${ratios(long!, short!)}`);
}
