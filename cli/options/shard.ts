/**
 * `--shard` selects this machine's share of a campaign, possibly from the CI environment.
 * `--results` names the directory in which it leaves its result for `merge`.
 */
import { Option, type Command } from 'commander';
import { MAX_SHARDS, type Shard } from '../../campaign/engine/shard.ts';
import { MAX_FAILURES } from '../../campaign/kinds/fuzz/definition.ts';
import { printable } from '../../lib/errors.ts';
import { inputsUnderTest } from '../../project/config/inputs.ts';
import { plural } from '../output/format.ts';
import { fillHelp } from '../output/help.ts';
import type { Terminal } from '../output/terminal.ts';
import { outputDirectory } from './output.ts';
import { usage, usageError } from './parse.ts';

/** The default of `--results` in a sharded campaign. */
const RESULTS = 'results';

export interface ShardFlags {
  readonly shard?: Shard;
  readonly results?: string;
}

/**
 * Inserts the paragraph about sharding before the examples of `help`. `isResumable` says whether a
 * killed shard has a journal.
 */
export function withShardHelp(help: string, isResumable = false): string {
  const again = isResumable
    ? 'If a shard is killed, the same command resumes it, provided that its code is known to be unchanged.'
    : 'If a shard is killed, it leaves no result; run the same command again.';
  const text = fillHelp(
    `With --shard, independent machines run one shard each, and 'merge' prints the combined report. ${again}`,
  );
  return help.replace('\nExamples\n', () => `\n${text}\n\nExamples\n`);
}

/** `what` names the things that are divided, such as `seeds`. */
export function shardOption(what: string): Option {
  const text = `run shard i of n of the ${what}, for 'merge'; auto reads i/n from the CI environment`;
  return new Option('--shard <i/n>', text).argParser((part) => parseShard(part));
}

export function resultsOption(): Option {
  const text = 'keep the result and its failures here (default with --shard: results)';
  return new Option('--results <directory>', text).argParser(outputDirectory('--results'));
}

/**
 * Returns the results directory, or null if no result is kept. Throws RaftSimError E_USAGE if
 * `--failures` is given too.
 */
export function resultsDirectory({ shard, results }: ShardFlags, failures?: string): string | null {
  const directory = results ?? (shard === undefined ? null : RESULTS);
  // Some campaigns write their result at the end, when the files may have been edited.
  if (directory !== null) inputsUnderTest();
  if (directory === null || failures === undefined) return directory;
  throw usageError(
    `--failures cannot be used with --results or --shard: failures are written to ${directory}`,
  );
}

/** Says why the campaign of the journal `name` is not resumed. */
export function printRestart(terminal: Terminal, name: string, reason: string): void {
  terminal.err(printable(`raft-sim: running ${name} again from its first seed: ${reason}`, 500));
}

/** The value of `--failures`, if it was on the command line. */
export function givenFailures(command: Command): string | undefined {
  const given: unknown = command.getOptionValue('failures');
  return command.getOptionValueSource('failures') === 'cli' ? String(given) : undefined;
}

/** A shard does not stop at a failure by default, because `merge` needs all of its seeds. */
export function failureLimit(
  { shard, maxFailures }: ShardFlags & { readonly maxFailures: number },
  isGiven: boolean,
): number {
  return shard === undefined || isGiven ? maxFailures : MAX_FAILURES;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** The environment variables in which a job scheduler gives the shard. */
interface Scheduler {
  readonly index: string;
  /** The index of the first shard. A Slurm array chooses its own. */
  readonly first: number | 'array';
  /** Absent if the scheduler does not give the number of shards. */
  readonly count?: string;
}

const SCHEDULERS: readonly Scheduler[] = [
  // Slurm arrays
  { index: 'SLURM_ARRAY_TASK_ID', first: 'array', count: 'SLURM_ARRAY_TASK_COUNT' },
  // GitLab CI
  { index: 'CI_NODE_INDEX', first: 1, count: 'CI_NODE_TOTAL' },
  // CircleCI
  { index: 'CIRCLE_NODE_INDEX', first: 0, count: 'CIRCLE_NODE_TOTAL' },
  // Buildkite
  { index: 'BUILDKITE_PARALLEL_JOB', first: 0, count: 'BUILDKITE_PARALLEL_JOB_COUNT' },
  // Indexed Jobs of Kubernetes
  { index: 'JOB_COMPLETION_INDEX', first: 0 },
];

const EXPECTED = `a shard such as 3/16 (of up to ${MAX_SHARDS}), auto, or auto/16`;

/**
 * Parses `3/16`, the third of sixteen shards. `auto` reads both numbers from the environment, and
 * `auto/16` only the first. Throws RaftSimError E_USAGE.
 */
export function parseShard(text: string, environment: Environment = process.env): Shard {
  const match = /^(auto|[0-9]{1,7})(?:\/([0-9]{1,7}))?$/.exec(text);
  if (match === null) throw usage('--shard', text, EXPECTED);
  const [, first = '', shards] = match;
  const shard =
    first === 'auto'
      ? shardFromEnvironment(environment, shards)
      : { index: Number(first), count: Number(shards ?? NaN) };
  const { index, count } = shard;
  if (index >= 1 && index <= count && count <= MAX_SHARDS) return shard;
  throw usage(
    '--shard',
    first === 'auto' ? `${text} (shard ${index} of ${count})` : text,
    EXPECTED,
  );
}

function shardFromEnvironment(environment: Environment, shards: string | undefined): Shard {
  const scheduler = SCHEDULERS.find(({ index }) => (environment[index] ?? '') !== '');
  if (scheduler === undefined) {
    const names = SCHEDULERS.map(({ index }) => index).join(', ');
    throw usageError(`--shard auto needs one of these variables to be set: ${names}`);
  }
  const { index, first, count } = scheduler;
  const total = shards === undefined ? readNumber(environment, count) : Number(shards);
  if (total === undefined) {
    throw usageError(`${index} gives the shard but not the number of shards; use --shard auto/N`);
  }
  const id = readNumber(environment, index)!;
  const rank = first === 'array' ? rankInArray(environment, id, total) : id - first;
  return { index: rank + 1, count: total };
}

/**
 * The zero-based shard of task `id` of a Slurm array. Throws RaftSimError E_USAGE if the array does
 * not determine it.
 */
function rankInArray(environment: Environment, id: number, shards: number): number {
  const read = (name: string): number | undefined =>
    readNumber(environment, `SLURM_ARRAY_TASK_${name}`);
  const min = read('MIN') ?? 0;
  const step = read('STEP') || 1;
  const tasks = read('COUNT') ?? shards;
  const max = read('MAX') ?? min + (tasks - 1) * step;
  const isRegular = max === min + (tasks - 1) * step && (id - min) % step === 0;
  if (isRegular && tasks === shards) return (id - min) / step;
  // Some of the tasks, as when failed ones are repeated. Only task 0 shows where the others began.
  if (min === 0 && step === 1 && tasks < shards) return id;
  const problem = isRegular
    ? `the array has ${plural(tasks, 'task')} for ${plural(shards, 'shard')}`
    : 'the tasks of the array are not evenly spaced';
  throw usageError(
    `--shard auto cannot tell the shard of Slurm task ${id}: ${problem}`,
    `Name the shard: --shard $SLURM_ARRAY_TASK_ID/N if the tasks of all N shards count from 1, or $((SLURM_ARRAY_TASK_ID + 1))/N if from 0.`,
  );
}

/** Undefined if the variable is unset or empty. Throws RaftSimError E_USAGE if it is no number. */
function readNumber(environment: Environment, name: string | undefined): number | undefined {
  if (name === undefined) return undefined;
  const text = environment[name] ?? '';
  if (text === '') return undefined;
  if (/^[0-9]{1,10}$/.test(text)) return Number(text);
  throw usage(name, text, 'a number, for --shard auto');
}
