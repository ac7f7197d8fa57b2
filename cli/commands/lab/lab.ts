/** The `lab` command: its options and the selection of tests. */
import { Option, type Command } from 'commander';
import {
  givenOptions,
  jobsOption,
  parseDuration,
  parseInteger,
  parseSeedRange,
  toSeedSet,
  usage,
  usageError,
  type SeedRange,
} from '../../options/parse.ts';
import { outputDirectory } from '../../options/output.ts';
import { loadModule, OnlyOwnTests } from '../../../project/config/load-peer.ts';
import {
  configUnderTest,
  currentSetup,
  loadDeferredPeer,
  useSetup,
} from '../../../project/config/under-test.ts';
import type { LabTest } from '../../../lab/suite/lab-test.ts';
import {
  ALL_LAB_TESTS,
  LAB_TESTS,
  labTestNamed,
  TESTS_OF_ALL_EDITIONS,
  testsOfEdition,
} from '../../../lab/suite/index.ts';
import type { Edition } from '../../../lab/api/guest.ts';
import { didYouMean, printable } from '../../../lib/errors.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { invocation } from '../../output/format.ts';
import { testsBesidePort } from '../../../lab/go/sources.ts';
import { checkTrace, type LabFlags } from '../../options/lab-flags.ts';
import { runInTurn } from './in-turn.ts';
import { runSeedRange } from './campaign.ts';
import { runSingleSeed, runTrace } from './single-seed.ts';
import { reporterOption, Reporters } from '../../options/reporters.ts';
import {
  givenFailures,
  failureLimit,
  resultsDirectory,
  resultsOption,
  shardOption,
  withShardHelp,
} from '../../options/shard.ts';
import type { Terminal } from '../../output/terminal.ts';
import { withoutOption } from '../../options/rules.ts';
import { fillHelp } from '../../output/help.ts';
import { subjectUnderTest } from '../../../project/lab/subject.ts';
import type { AddCommand } from '../../options/add-command.ts';

const LAB_HELP = fillHelp(`
A Go package gets the tests in its folder, with a virtual clock and a seeded scheduler (see docs/go-lab.md).
A Raft without the course's tests gets raft-sim's port of them, besides any tests of its own. So does a peer in
TypeScript, which may be a Peer or a factory of lab-style servers (see docs/lab.md).

Every test runs once with each seed, and a failure is saved as a file for 'replay' and 'explore'. One seed in twenty
runs twice, and a difference is reported as NOT DETERMINISTIC.

Go tests: an argument selects the test of that name, or else all whose names contain it. Each run is a process with one
test and one thread. Half of the runs follow Go's own order of goroutines. Pauses last up to 20 ms, or 100 ms in the
course's tests that allow elections at any time; its tests of speed, memory and RPC counts get none. Outside the course,
a pause lasts at most a hundredth of the test's own sleep or timeout, or 1 ms, so a bug that needs more is missed.

A Go test that hangs fails after 3 virtual minutes, or 10 without the course's tester. A run ends without a verdict after
120 s of virtual computing, 3 GB of memory, or 60 real seconds without a scheduling point. A test that dials a network,
starts a program or waits for a pipe is not runnable, and one that depends on real files may not repeat.

The port also checks invariants. A Go solution gets the Raft tests under the names of its own edition. For other peers,
the names are those of 2022: 2A to 2D test Raft, and 3A and 3B a key/value service. The newer names of single Raft tests
(TestInitialElection3A) are accepted, and so are 3C and 3D.

Examples
  ${invocation()} lab 2A                one part
  ${invocation()} lab --seeds 1..1000   all Raft tests, 1000 seeds
  ${invocation()} lab TestBackup2B --seeds 17 --trace
  ${invocation()} lab 2A 2B --peer my-raft.ts --seeds 1..100
  ${invocation()} lab --peer src/kvraft --seeds 1..500
  ${invocation()} lab 3C --peer src/raft --race`);

const PARTS: readonly string[] = [
  '2A',
  '2B',
  '2C',
  '2D',
  '3A',
  '3B',
] satisfies readonly LabTest['part'][];

/** The Raft parts of newer editions whose names are unused in the 2022 edition. */
const NEWER_PARTS: readonly string[] = ['3C', '3D'];

export const addLabCommand: AddCommand = (program, terminal, finish) => {
  program
    .command('lab')
    .description("run the tests of MIT's 6.824 in virtual time, from a seed")
    .argument('[tests...]', 'parts or test names (default: the Raft parts, or all Go tests)')
    .addOption(
      new Option(
        '--seeds <A..B>',
        'the seeds to run, both ends included, or a list such as 1..9,42; A.. has no end',
      )
        .argParser(parseLabSeeds)
        .default(parseSeedRange('1'), '1'),
    )
    .addOption(jobsOption('worker threads, with more than one seed'))
    .option('--own-tests', "run only the folder's Go tests, and never the port")
    .option('--race', "Go tests: use Go's race detector")
    .option('--time <duration>', 'Go tests: start no new runs after this long', parseDuration)
    .option('--resume [file]', 'Go tests: resume an interrupted campaign')
    .option('--trace', 'print every event of one test with one seed; Go tests: what it prints')
    .option(
      '--failures <directory>',
      'directory for failure files (default: failures)',
      outputDirectory('--failures'),
    )
    .option(
      '--max-failures <N>',
      'with more than one seed: stop after this many distinct failures (default: 1; Go tests: no limit)',
      (text) => parseInteger('--max-failures', text, 1, 1_000_000),
    )
    .addOption(withoutOption())
    .addOption(shardOption('runs'))
    .addOption(resultsOption())
    .addOption(reporterOption())
    .addHelpText('after', withShardHelp(LAB_HELP))
    .action(async (words: readonly string[], flags: LabFlags, command: Command) => {
      finish(await runSuites(terminal, command, words, flags));
    });
};

/** Runs the folder's Go tests, the port, or both. A word selects tests from each of them that has any for it. */
async function runSuites(
  terminal: Terminal,
  command: Command,
  words: readonly string[],
  flags: LabFlags,
): Promise<ExitCode> {
  const setup = currentSetup();
  if (setup.ownTests === undefined) return runPort(terminal, command, words, flags);
  const { hasMatch, runOwnTestsCommand } = await import('./own-tests/command.ts');
  const isPortWanted = flags.ownTests !== true && flags.resume === undefined;
  const own = isPortWanted ? testsBesidePort(setup.ownTests) : null;
  if (own === null) return runOwnTestsCommand(terminal, command, words, flags);
  const ofGo = words.filter((word) => hasMatch(word, own));
  const ofPort = words.filter((word) => !ofGo.includes(word) || isPorted(withCase(word)));
  if (words.length > 0 && ofPort.length === 0)
    return runOwnTestsCommand(terminal, command, words, flags);
  try {
    await loadDeferredPeer();
  } catch (error) {
    if (!(error instanceof OnlyOwnTests)) throw error;
    terminal.err(`warning: the port cannot host this package: ${printable(error.found)}`);
    return runOwnTestsCommand(terminal, command, words, flags);
  }
  if (flags.trace === true || (words.length > 0 ? ofGo : own).length === 0)
    return runPort(terminal, command, words, flags);
  if (flags.seeds.last === undefined) {
    const hint = 'The port would never end. Name some tests, or add --own-tests.';
    throw usage('--seeds', `${flags.seeds.first}..`, 'a range that ends', hint);
  }
  return runInTurn(terminal, flags.reporter, {
    Port: (shown, reporter) => runPort(shown, command, ofPort, { ...flags, reporter }, GO_OPTIONS),
    'Own tests': async (shown, reporter) => {
      await useSetup(setup);
      return runOwnTestsCommand(shown, command, ofGo, { ...flags, reporter }, PORT_OPTIONS);
    },
  });
}

function isPorted(word: string): boolean {
  return TESTS_OF_ALL_EDITIONS.some(({ name, part }) => word === name || word === part);
}

/** The options that only one of the two suites takes. */
const GO_OPTIONS = ['--own-tests', '--race', '--time', '--resume'];
const PORT_OPTIONS = ['--without', '--patience'];

/** Throws RaftSimError E_USAGE for an option of Go tests, unless it is among those to be `ignored`. */
async function runPort(
  terminal: Terminal,
  command: Command,
  words: readonly string[],
  flags: LabFlags,
  ignored: readonly string[] = [],
): Promise<ExitCode> {
  const option = givenOptions(command).find(
    (name) => GO_OPTIONS.includes(name) && !ignored.includes(name),
  );
  if (option !== undefined) {
    throw usageError(
      `${option} needs --peer with a directory that has Go tests, and one of those to run`,
    );
  }
  const { maxFailures = 1 } = flags;
  const isGiven = flags.maxFailures !== undefined;
  const asked = { ...flags, maxFailures: failureLimit({ ...flags, maxFailures }, isGiven) };
  const edition = subjectUnderTest().solution?.edition;
  const tests = edition === undefined ? parseLabTests(words) : parseGoTests(words, edition);
  if (edition === undefined) for (const note of await editionNotes(words)) terminal.err(note);
  return runLabCommand(terminal, tests, asked, resultsDirectory(flags, givenFailures(command)));
}

async function runLabCommand(
  terminal: Terminal,
  tests: readonly LabTest[],
  flags: LabFlags & { readonly maxFailures: number },
  results: string | null,
): Promise<ExitCode> {
  const { first, last } = flags.seeds;
  const isOne = last === first;
  if (results !== null) checkFiniteRange(flags);
  if (flags.trace === true) checkTrace(tests.length, isOne);
  if (flags.trace === true && flags.failures !== undefined) {
    throw usageError('--failures cannot be used with --trace, which writes no files.');
  }
  const subject = subjectUnderTest().without(flags.without);
  const common = { subject, failuresDirectory: results ?? flags.failures ?? 'failures' };
  if (flags.trace === true) return runTrace(terminal, { ...common, test: tests[0]!, seed: first });
  const reporters = new Reporters(terminal, flags.reporter);
  if (isOne) return runSingleSeed({ ...common, tests, seed: first }, reporters);
  const spec = {
    tests: tests.map(({ name }) => name),
    ...toSeedSet(flags.seeds),
    shard: flags.shard,
    ...(subject.disabled.length > 0 && { without: subject.disabled }),
  };
  const { jobs, maxFailures } = flags;
  return runSeedRange(terminal, { ...common, spec, jobs, maxFailures, results }, reporters);
}

/** Only a finite campaign writes a result file. Throws RaftSimError E_USAGE otherwise. */
function checkFiniteRange({ seeds: { first, last }, shard }: LabFlags): void {
  if (last !== undefined && last !== first) return;
  const found = last === undefined ? `--seeds ${first}..` : `--seeds ${first}`;
  const option = shard === undefined ? '--results' : '--shard';
  throw usage(option, found, 'a range of seeds that ends, such as --seeds 1..1000');
}

/**
 * Returns the tests that the parts and names select, each once and in the course's order. Throws
 * RaftSimError E_USAGE for an unknown name.
 */
export function parseLabTests(words: readonly string[]): readonly LabTest[] {
  if (words.length === 0) return LAB_TESTS;
  const selected = words.map((word) => resolveName(withCase(word)));
  return ALL_LAB_TESTS.filter(
    ({ name, part }) => selected.includes(name) || selected.includes(part),
  );
}

/** Corrects the case of a part or test: `2a` is `2A`. */
function withCase(word: string): string {
  const [, stem = word, part = ''] = /^(.*)([0-9][a-z])$/i.exec(word) ?? [];
  const stems = ALL_LAB_TESTS.map(({ name }) => name.replace(/[0-9][A-Z]$/, ''));
  const known = stems.find((each) => each.toLowerCase() === stem.toLowerCase());
  return known !== undefined || stem === '' ? (known ?? '') + part.toUpperCase() : word;
}

/**
 * Like {@link parseLabTests}, for a Go solution. Only its edition's Raft tests exist, so a name with
 * the other lab's number is an error: in 2022, 3A was the key/value service.
 */
export function parseGoTests(given: readonly string[], edition: Edition): readonly LabTest[] {
  const words = given.map(withCase);
  const tests = testsOfEdition(edition);
  const parts = [...new Set(tests.map(({ part }) => part))];
  const names = [...parts, ...tests.map(({ name }) => name)];
  const unknown = words.find((word) => !names.includes(word));
  if (unknown !== undefined) {
    const renumbered = unknown.replace(/[23](?=[A-D]$)/, String(edition.raftLab));
    const expected = `a Raft part of this solution's edition (${parts.join(', ')}) or one of its tests`;
    const hint = names.includes(renumbered)
      ? `Did you mean ${renumbered}?`
      : didYouMean(unknown, names);
    throw usage('lab', unknown, expected, hint);
  }
  return tests.filter(
    ({ name, part }) => words.length === 0 || words.includes(name) || words.includes(part),
  );
}

/** Returns the 2022 name of a part or test. A name that is valid in 2022 keeps its meaning. */
function resolveName(word: string): string {
  if (PARTS.includes(word) || labTestNamed(word) !== undefined) return word;
  const older = word.replace(/3([A-D])$/, '2$1');
  if (NEWER_PARTS.includes(word) || labTestNamed(older) !== undefined) return older;
  const names = [...PARTS, ...ALL_LAB_TESTS.map(({ name }) => name)];
  const hint = didYouMean(word, names, `List the tests with: ${invocation()} list tests`);
  throw usage('lab', word, `a part of the lab (${PARTS.join(', ')}) or the name of a test`, hint);
}

/** Returns one-line notes about parts whose names differ between editions of the course. */
export async function editionNotes(given: readonly string[]): Promise<readonly string[]> {
  const words = given.map((word) => withCase(word));
  const notes = NEWER_PARTS.filter((part) => words.includes(part)).map(
    (part) =>
      `Note: ${part} is part ${resolveName(part)} in the 2022 edition, which these tests follow.`,
  );
  if ((words.includes('3A') || words.includes('3B')) && !(await hasKeyValueService())) {
    notes.push('Note: 3A and 3B are key/value tests (2022 edition). For Raft, run 2A and 2B.');
  }
  return notes;
}

/** Whether the code under test provides a key/value service, as opposed to only a Raft. */
async function hasKeyValueService(): Promise<boolean> {
  const { peer } = currentSetup();
  const value = peer === null ? configUnderTest().peer : (await loadModule(peer.module))[peer.name];
  return typeof value === 'function' && Reflect.get(value, 'keyValue') !== undefined;
}

/** A lab test is no scenario, so a seed that names one would give another run here. */
function parseLabSeeds(text: string): SeedRange {
  const seeds = parseSeedRange(text);
  if (seeds.scenario === undefined) return seeds;
  throw usage('--seeds', text, 'seeds without a scenario', 'Pass this seed to replay or fuzz.');
}
