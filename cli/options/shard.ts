/**
 * `--shard`: which part of a campaign this machine does. What spreads the parts over machines says it in the environment.
 * `--results`: where it leaves what came of it, for `merge`.
 */
import { Option, type Command } from 'commander';
import { MAX_SHARDS, type Shard } from '../../campaign/engine/shard.ts';
import { MOST_FAILURES } from '../../campaign/journal/fuzz-part.ts';
import { filled } from '../output/help.ts';
import { outputDirectory } from './output.ts';
import { usage, usageError } from './parse.ts';

/** Where parts of a campaign leave their results. */
const RESULTS = 'results';

export interface ShardFlags {
  readonly shard?: Shard;
  readonly results?: string;
}

/** `help` with what there is to say of both, before its examples. `goesOn`: a part that was killed has a journal. */
export function withShardHelp(help: string, goesOn = false): string {
  const again = goesOn
    ? 'If a shard is killed, the same command resumes it.'
    : 'If a shard is killed, it leaves no result; run the same command again.';
  const text = filled(
    `With --shard, independent machines run one shard each, and 'merge' prints the combined report. ${again}`,
  );
  return help.replace('\nExamples\n', () => `\n${text}\n\nExamples\n`);
}

/** `what`: what there is a part of, such as `seeds`. */
export function shardOption(what: string): Option {
  const text = `run shard i of n of the ${what}, for 'merge'; auto reads i/n from the CI environment`;
  return new Option('--shard <i/n>', text).argParser((part) => parseShard(part));
}

export function resultsOption(): Option {
  const text = 'keep the result and its failures here (default with --shard: results)';
  return new Option('--results <directory>', text).argParser(outputDirectory('--results'));
}

/** Where the result is kept; null: nowhere. Throws RaftSimError E_USAGE if the user wants `failures` elsewhere. */
export function resultsOf({ shard, results }: ShardFlags, failures?: string): string | null {
  const directory = results ?? (shard === undefined ? null : RESULTS);
  if (directory === null || failures === undefined) return directory;
  throw usageError(
    `--failures cannot be used with --results or --shard: failures are written to ${directory}`,
    { source: '--failures', found: failures, expected: 'nothing with --results' },
  );
}

/** What the command line says of `--failures`; undefined: nothing. */
export function givenFailures(command: Command): string | undefined {
  const given: unknown = command.getOptionValue('failures');
  return command.getOptionValueSource('failures') === 'cli' ? String(given) : undefined;
}

/** What one part finds says nothing of the others, and the whole is judged when all are done. */
export function mostFailures(
  { shard, maxFailures }: ShardFlags & { readonly maxFailures: number },
  isGiven: boolean,
): number {
  return shard === undefined || isGiven ? maxFailures : MOST_FAILURES;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** Variables that say which part, from which number they count, and how many there are. */
interface Engine {
  readonly index: string;
  /** The number of the first part, or the variable that has it. */
  readonly first: number | string;
  /** Missing where the engine does not tell. */
  readonly count?: string;
}

const ENGINES: readonly Engine[] = [
  // Slurm arrays
  { index: 'SLURM_ARRAY_TASK_ID', first: 'SLURM_ARRAY_TASK_MIN', count: 'SLURM_ARRAY_TASK_COUNT' },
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

/** `3/16`: the third of sixteen. `auto` asks the environment, `auto/16` only for the number. Throws RaftSimError E_USAGE. */
export function parseShard(text: string, environment: Environment = process.env): Shard {
  const match = /^(auto|[0-9]{1,7})(?:\/([0-9]{1,7}))?$/.exec(text);
  if (match === null) throw usage('--shard', text, EXPECTED);
  const [, part = '', parts] = match;
  const shard =
    part === 'auto'
      ? shardOf(environment, parts)
      : { index: Number(part), count: Number(parts ?? NaN) };
  const { index, count } = shard;
  if (index >= 1 && index <= count && count <= MAX_SHARDS) return shard;
  throw usage('--shard', part === 'auto' ? `${text} (shard ${index} of ${count})` : text, EXPECTED);
}

function shardOf(environment: Environment, parts: string | undefined): Shard {
  const engine = ENGINES.find(({ index }) => environment[index] !== undefined);
  if (engine === undefined) {
    const names = ENGINES.map(({ index }) => index).join(', ');
    const expected = `one of these variables to be set: ${names}`;
    throw usageError(`--shard auto needs ${expected}`, {
      source: '--shard',
      found: 'auto',
      expected,
    });
  }
  const { index, first, count } = engine;
  const total = parts ?? (count === undefined ? undefined : environment[count]);
  if (total === undefined) {
    throw usageError(`${index} gives the shard but not the number of shards; use --shard auto/N`, {
      source: '--shard',
      found: 'auto',
      expected: 'auto/N',
    });
  }
  const start = typeof first === 'number' ? first : Number(environment[first] ?? 0);
  return { index: Number(environment[index]) - start + 1, count: Number(total) };
}
