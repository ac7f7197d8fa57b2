/** The `lab` command: its options and the selection of tests. */
import { Option, type Command } from 'commander';
import { jobsOption } from '../../options/common.ts';
import { outputDirectory } from '../../options/output.ts';
import { subjectUnderTest } from '../../../project/config/under-test.ts';
import { MAX_SEED } from '../../../campaign/engine/seeds.ts';
import type { LabTest } from '../../../lab/suite/lab-test.ts';
import { ALL_LAB_TESTS, LAB_TESTS, labTestNamed } from '../../../lab/suite/index.ts';
import { didYouMean } from '../../../lib/errors.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import { invocation } from '../../terminal/format.ts';
import { labMany } from './campaign.ts';
import { labOnce, labTrace } from './single-seed.ts';
import { parseInteger, parseSeedRange, usage, type SeedRange } from '../../options/parse.ts';
import { reporterOption, Reporters, type ReporterChoice } from '../../reporters/reporters.ts';
import {
  givenFailures,
  mostFailures,
  resultsOf,
  resultsOption,
  shardOption,
  withShardHelp,
  type ShardFlags,
} from '../../options/shard.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { withoutOption } from '../../options/rules.ts';
import { filled } from '../../options/filled.ts';

const LAB_HELP = filled(`
With one seed the tests run one after the other and print what the lab prints: virtual seconds, servers, RPCs, bytes,
commands, and the real time that the run took. With a range of seeds every test runs with every seed, on all cores, and a
table shows the results of each test. One seed in twenty is run twice and must give the same run.

All invariants are checked as well, and a violation fails the test. A failing run is repeated, explained, and printed with
the command that shows it event by event. It is also written to a file that replay, step, explore, export and shrink open;
of servers in the lab's own style --failures writes the trace. Apart from times, the report depends only on the seeds, not
on --jobs.

--peer tests your own code: a JavaScript or TypeScript file that exports a Peer (see contract/peer.ts), or a function or class
that makes servers in the lab's own style (see lab/api/api.ts). FILE takes the default export, FILE#NAME another.

Examples
  ${invocation()} lab 2A                                 a part of the lab
  ${invocation()} lab TestBackup2B --seeds 17 --trace    watch one run, event by event
  ${invocation()} lab --seeds 1..1000                    the whole lab, a thousand times
  ${invocation()} lab 2A 2B --peer my-raft.ts --seeds 1..100`);

const PARTS: readonly string[] = [
  '2A',
  '2B',
  '2C',
  '2D',
  '3A',
  '3B',
] satisfies readonly LabTest['part'][];

interface LabFlags extends ShardFlags {
  readonly seeds: SeedRange;
  readonly jobs: number;
  readonly trace?: true;
  readonly without?: readonly string[];
  readonly failures?: string;
  readonly maxFailures: number;
  readonly reporter?: readonly ReporterChoice[];
}

export function addLabCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  program
    .command('lab')
    .description("run the tests of MIT's 6.824 lab in virtual time: Raft, and a service on it")
    .argument(
      '[tests...]',
      'parts or names of tests (default: all of Raft, which are 2A to 2D; 3A and 3B are for a key/value service on it)',
    )
    .addOption(
      new Option('--seeds <A..B>', 'the seeds to run with, both ends included; A.. has no end')
        .argParser(parseSeedRange)
        .default(parseSeedRange('1'), '1'),
    )
    .addOption(jobsOption('worker threads, with more than one seed'))
    .option('--trace', 'print every event of one test with one seed')
    .option(
      '--failures <directory>',
      'directory for the files of failures (default: failures)',
      outputDirectory('--failures'),
    )
    .option(
      '--max-failures <N>',
      'with more than one seed: stop after this many distinct failures',
      (text) => parseInteger('--max-failures', text, 1, 1_000_000),
      1,
    )
    .addOption(withoutOption())
    .addOption(shardOption('runs'))
    .addOption(resultsOption())
    .addOption(reporterOption())
    .addHelpText('after', withShardHelp(LAB_HELP))
    .action(async (words: readonly string[], flags: LabFlags, command: Command) => {
      const results = resultsOf(flags, givenFailures(command));
      const given = mostFailures(flags, command.getOptionValueSource('maxFailures') === 'cli');
      const asked = { ...flags, maxFailures: given };
      finish(await runLabCommand(terminal, parseLabTests(words), asked, results));
    });
}

async function runLabCommand(
  terminal: Terminal,
  tests: readonly LabTest[],
  flags: LabFlags,
  results: string | null,
): Promise<ExitCode> {
  const { first, last } = flags.seeds;
  const isOne = last === first;
  if (results !== null) checkShared(flags);
  if (flags.trace === true) checkTrace(tests, isOne);
  if (flags.trace === true && flags.failures !== undefined) {
    throw usage(
      '--failures',
      flags.failures,
      'no --trace beside it, which prints what would be written',
    );
  }
  const subject = subjectUnderTest().without(flags.without);
  const common = { subject, failures: results ?? flags.failures ?? 'failures' };
  if (flags.trace === true) return labTrace(terminal, { ...common, test: tests[0]!, seed: first });
  const reporters = new Reporters(terminal, flags.reporter);
  if (isOne) return labOnce({ ...common, tests, seed: first }, reporters);
  const spec = {
    tests: tests.map(({ name }) => name),
    firstSeed: first,
    lastSeed: last ?? MAX_SEED,
    shard: flags.shard,
    ...(subject.disabled.length > 0 && { without: subject.disabled }),
  };
  const { jobs, maxFailures } = flags;
  return labMany(terminal, { ...common, spec, jobs, maxFailures, results }, reporters);
}

/** Only a finite campaign writes a result file. Throws RaftSimError E_USAGE otherwise. */
function checkShared({ seeds: { first, last }, shard }: LabFlags): void {
  if (last !== undefined && last !== first) return;
  const found = last === undefined ? `--seeds ${first}..` : `--seeds ${first}`;
  const option = shard === undefined ? '--results' : '--shard';
  throw usage(option, found, 'a range of seeds that ends, such as --seeds 1..1000');
}

function checkTrace(tests: readonly LabTest[], isOne: boolean): void {
  const hint = `For example: ${invocation()} lab TestBackup2B --seeds 17 --trace`;
  if (tests.length !== 1) throw usage('--trace', `${tests.length} tests`, 'the name of one', hint);
  if (!isOne) throw usage('--trace', 'a range of seeds', 'one seed', hint);
}

/** The tests that are meant by parts and names, each once and in the lab's order. Throws RaftSimError E_USAGE. */
export function parseLabTests(words: readonly string[]): readonly LabTest[] {
  for (const word of words) {
    if (PARTS.includes(word) || labTestNamed(word) !== undefined) continue;
    const names = [...PARTS, ...ALL_LAB_TESTS.map(({ name }) => name)];
    const hint = didYouMean(word, names, `See ${invocation()} list.`);
    throw usage('lab', word, `a part of the lab (${PARTS.join(', ')}) or the name of a test`, hint);
  }
  if (words.length === 0) return LAB_TESTS;
  return ALL_LAB_TESTS.filter(({ name, part }) => words.includes(name) || words.includes(part));
}
