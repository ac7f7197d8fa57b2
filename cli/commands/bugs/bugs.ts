/** `raft-sim bugs`: measures the events, runs and time each strategy needs to find each bug. */
import { Option } from 'commander';
import { type Progress, NO_PROGRESS } from '../../../campaign/engine/kind.ts';
import { sizeOf } from '../../../campaign/engine/shard.ts';
import { writeResult } from '../../../campaign/journal/writer.ts';
import { bugsKind, toTrialsState, runTrials } from '../../../campaign/kinds/bugs/definition.ts';
import {
  trialRange,
  MAX_REPEAT,
  MAX_SERIES,
  type TrialRequest,
  type OracleSet,
} from '../../../campaign/kinds/bugs/trial.ts';
import { didYouMean } from '../../../lib/errors.ts';
import { PLANTED_BUGS } from '../../../scenarios/bugs/index.ts';
import { allStrategies, strategyNamed } from '../../../search/strategies/index.ts';
import {
  jobsOption,
  parseInteger,
  parsePeerRange,
  usage,
  type PeerRange,
} from '../../options/parse.ts';
import { fillHelp } from '../../output/help.ts';
import { outputFile } from '../../options/output.ts';
import { ServersOption } from '../../options/servers.ts';
import { withOption, withoutOption, toRuleChoice, type RuleFlags } from '../../options/rules.ts';
import {
  resultsDirectory,
  resultsOption,
  shardOption,
  withShardHelp,
  type ShardFlags,
} from '../../options/shard.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { grouped, perSecond, plural, invocation } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';
import { withProgress, type Display } from '../../output/watch.ts';
import { checkPage } from './page.ts';
import { reportTrials } from './report.ts';
import type { AddCommand } from '../../options/add-command.ts';

const BUGS_HELP = fillHelp(`
A trial is a sequence of runs with one strategy. It ends when a run fails a check, or when the runs together exceed the cap
of events. Strategies know nothing about the bugs. A cell of the table shows the median number of events to find the bug,
and how many trials found it. The means below the table count an unsuccessful trial at the cap. If 'uniform' is measured,
their ratios to its means are shown too (below 1: fewer events).

All strategies get the same seeds. Means are geometric, over the bugs, and a ratio has a 95% bootstrap interval. A12 is
the probability that a trial needs fewer events than one of 'uniform', with ties counting half. p is from a two-sided
Mann-Whitney test, exact up to 60 trials, with misses ranked last and Holm's correction.

About half of the bugs, chosen by a hash of the name, are held out from the tuning of weights. The scripts of 'macros'
were written with knowledge of all the bugs, so that half is not an independent sample.

Everything except times depends only on the options, not on --jobs. --series selects the seeds: tune with one series,
report with another. The exit code is 0 if the first strategy found every bug at least once, otherwise 6.

Examples
  ${invocation()} bugs double-vote commit-by-counting --repeat 3
  ${invocation()} bugs --strategy uniform,timed --json bugs.json
  ${invocation()} bugs --oracles both --repeat 20 --series 2`);

/** The best strategy and the baseline. */
const DEFAULT_STRATEGIES = ['portfolio', 'uniform'];

/** The name that results record as the peer. */
const PLANTED = { name: 'planted bugs' };

export const addBugsCommand: AddCommand = (program, terminal, finish) => {
  program
    .command('bugs')
    .description('measure how soon each strategy finds each planted bug')
    .argument('[names...]', "planted bugs (default: all; see 'list bugs')")
    .addOption(
      new Option('--strategy <S,S...>', 'the strategies to compare')
        .argParser(parseStrategies)
        .default(DEFAULT_STRATEGIES, DEFAULT_STRATEGIES.join(',')),
    )
    .addOption(
      new Option(
        '--oracles <set>',
        'invariants to check: all, the end-to-end ones, or both in turn',
      )
        .choices(Object.keys(ORACLES))
        .default('all'),
    )
    .option(
      '--repeat <R>',
      'trials per bug and strategy',
      (text) => parseInteger('--repeat', text, 1, MAX_REPEAT),
      10,
    )
    .option(
      '--cap <events>',
      'give up a trial after this many events',
      (text) => parseInteger('--cap', text, 1, MAX_CAP),
      DEFAULT_CAP,
    )
    .addOption(
      new ServersOption('N|A..B', 'servers in the cluster; with a range, each seed picks a size')
        .argParser(parsePeerRange)
        .default({ min: 3, max: 5 }, '3..5'),
    )
    .option(
      '--series <N>',
      'series of seeds; no two series share any',
      (text) => parseInteger('--series', text, 1, MAX_SERIES),
      1,
    )
    .addOption(withoutOption())
    .addOption(withOption())
    .addOption(jobsOption())
    .addOption(shardOption('trials'))
    .addOption(resultsOption())
    .option('--json <file>', 'also write everything to this file', outputFile('--json'))
    .option('--update', 'write the tables into docs/bug-finding.md')
    .addHelpText('after', withShardHelp(BUGS_HELP))
    .action(async (names: readonly string[], flags: BugsFlags) =>
      finish(await bugs(terminal, names, flags)),
    );
};

async function bugs(
  terminal: Terminal,
  names: readonly string[],
  flags: BugsFlags,
): Promise<ExitCode> {
  const { json, update, jobs: wanted, shard } = flags;
  const request = toTrialRequest(names, flags);
  const results = resultsDirectory(flags);
  if (update === true) {
    if (names.length > 0) throw usage('--update', names.join(' '), 'all planted bugs');
    if (shard !== undefined) throw usage('--update', '--shard', 'all trials');
    checkPage();
  }
  const all = Number(sizeOf(trialRange(request)));
  const jobs = Math.max(1, Math.min(wanted, all));
  const display: Display<Progress> = {
    share: ({ done }) => done / all,
    describe: ({ done, found, events }, elapsedMs) =>
      [
        `${grouped(done)} of ${plural(all, 'trial')}`,
        `${grouped(found)} successful`,
        `${perSecond(events, elapsedMs)} events/s`,
      ].join(', '),
  };
  return withProgress(terminal, display, async (watch) => {
    // Show the bar at once, because the first trial may take a while.
    watch.onProgress(NO_PROGRESS);
    const outcome = await runTrials(request, jobs, watch);
    watch.pause();
    if (results !== null && outcome.isComplete) {
      const state = toTrialsState(outcome);
      writeResult(results, bugsKind, { peer: PLANTED, request, state });
    }
    const end = { work: plural(jobs, 'worker'), missing: null };
    return reportTrials(terminal, outcome, { ...end, json, update: update === true });
  });
}

const DEFAULT_CAP = 300_000;
/** Bounds the duration of one trial, which is a single job for a worker. */
const MAX_CAP = 5_000_000;

/** The values of --oracles. */
const ORACLES: Readonly<Record<string, readonly OracleSet[]>> = {
  all: ['all'],
  'end-to-end': ['end-to-end'],
  both: ['all', 'end-to-end'],
};

export interface BugsFlags extends RuleFlags, ShardFlags {
  readonly strategy: readonly string[];
  readonly oracles: string;
  readonly repeat: number;
  readonly cap: number;
  readonly peers: PeerRange;
  readonly series: number;
  readonly jobs: number;
  readonly json?: string;
  readonly update?: true;
}

/** Throws RaftSimError E_USAGE if a bug is unknown. */
function toTrialRequest(words: readonly string[], flags: BugsFlags): TrialRequest {
  const { strategy, oracles, repeat, cap, peers, series, shard } = flags;
  return {
    bugs: parseBugs(words),
    strategies: strategy,
    oracles: ORACLES[oracles]!,
    repeat,
    cap,
    peersMin: peers.min,
    peersMax: peers.max,
    series,
    rules: toRuleChoice(flags),
    shard,
  };
}

/** The named bugs, without duplicates, in catalogue order. Throws RaftSimError E_USAGE. */
function parseBugs(words: readonly string[]): readonly string[] {
  const names = PLANTED_BUGS.map(({ name }) => name);
  if (words.length === 0) return names;
  const wanted = words.map((word) => word.replace(/^bug-/, ''));
  words.forEach((word, i) => {
    if (names.includes(wanted[i]!)) return;
    const hint = didYouMean(wanted[i]!, names, `See: ${invocation()} list bugs`);
    throw usage('bugs', word, 'the name of a planted bug', hint);
  });
  return names.filter((name) => wanted.includes(name));
}

/** Parses comma-separated names and drops duplicates. Throws RaftSimError E_USAGE. */
function parseStrategies(text: string): readonly string[] {
  const words = text.split(',');
  const names = allStrategies().map(({ name }) => name);
  for (const word of words) {
    if (strategyNamed(word) !== undefined) continue;
    const hint = didYouMean(word, names, `There are: ${names.join(', ')}.`);
    throw usage('--strategy', word, 'the name of a strategy', hint);
  }
  return [...new Set(words)];
}
