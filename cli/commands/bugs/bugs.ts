/** `raft-sim bugs`: how many events, runs and seconds each strategy needs to find each planted bug. */
import { Option, type Command } from 'commander';
import type { Progress } from '../../../campaign/engine/kind.ts';
import { sizeOf } from '../../../campaign/engine/shard.ts';
import { writeResult } from '../../../campaign/journal/writer.ts';
import { huntsPart, huntsState, runHunts } from '../../../campaign/kinds/bugs/definition.ts';
import {
  huntsOf,
  MAX_REPEAT,
  MAX_SERIES,
  type HuntRequest,
  type OracleSet,
} from '../../../campaign/kinds/bugs/trial.ts';
import { DEPRECATED_BUGS } from '../../../deprecated/scenarios/bugs.ts';
import { didYouMean } from '../../../lib/errors.ts';
import { PLANTED_BUGS } from '../../../scenarios/bugs/index.ts';
import { allStrategies, strategyNamed } from '../../../search/strategies/index.ts';
import { jobsOption } from '../../options/common.ts';
import { filled } from '../../options/filled.ts';
import { outputFile } from '../../options/output.ts';
import { parseInteger, parsePeerRange, usage, type PeerRange } from '../../options/parse.ts';
import { withOption, withoutOption, choiceOf, type RuleFlags } from '../../options/rules.ts';
import {
  resultsOf,
  resultsOption,
  shardOption,
  withShardHelp,
  type ShardFlags,
} from '../../options/shard.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import { grouped, perSecond, plural, invocation } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { underWatch, type Display } from '../../terminal/watch.ts';
import { checkPage } from './page.ts';
import { concludeHunts } from './report.ts';

const BUGS_HELP = filled(`
A hunt is a sequence of runs with one strategy. It ends when one violates a property, or when the events of all of them
exceed the cap. Strategies know nothing about the bugs. A cell of the table is the number of events within which half of
the hunts found the bug, and how many hunts found it. Below are the means, in which a hunt that was given up counts with
the cap, and their ratio to those of 'uniform', if that is measured (below 1: fewer events).

Everything except times depends only on the options, not on --jobs. --series selects the seeds: tune with one series,
report with another. The exit code is 0 if the first strategy found every bug at least once, otherwise 6.

Examples
  ${invocation()} bugs double-vote commit-by-counting --repeat 3
  ${invocation()} bugs --strategy uniform,timed --oracles both --json bugs.json`);

/** Whose runs these are, in the results. */
const PLANTED = { name: 'planted bugs' };

/** Adds the command to `program`. */
export function addBugsCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  const strategies = defaultStrategies();
  program
    .command('bugs')
    .description('measure how soon each strategy finds each planted bug')
    .argument('[names...]', 'planted bugs (default: all, see raft-sim list)')
    .addOption(
      new Option('--strategy <S,S...>', 'the strategies to compare')
        .argParser(parseStrategies)
        .default(strategies, strategies.join(',')),
    )
    .addOption(
      new Option(
        '--oracles <set>',
        'properties to check: all, the end-to-end ones, or both in turn',
      )
        .choices(Object.keys(ORACLES))
        .default('all'),
    )
    .option(
      '--repeat <R>',
      'hunts per bug and strategy',
      (text) => parseInteger('--repeat', text, 1, MAX_REPEAT),
      10,
    )
    .option(
      '--cap <events>',
      'give up a hunt after this many events',
      (text) => parseInteger('--cap', text, 1, MAX_CAP),
      DEFAULT_CAP,
    )
    .addOption(
      new Option('--peers <N|A..B>', 'servers in the cluster; each seed takes its own from a range')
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
    .addOption(shardOption('hunts'))
    .addOption(resultsOption())
    .option('--json <file>', 'also write everything to this file', outputFile('--json'))
    .option('--update', 'write the tables into docs/bug-finding.md')
    .addHelpText('after', withShardHelp(BUGS_HELP))
    .action(async (names: readonly string[], flags: BugsFlags) =>
      finish(await bugs(terminal, names, flags)),
    );
}

async function bugs(
  terminal: Terminal,
  names: readonly string[],
  flags: BugsFlags,
): Promise<ExitCode> {
  const { json, update, jobs: wanted, shard } = flags;
  const request = huntRequestOf(names, flags);
  const results = resultsOf(flags);
  if (update === true) {
    if (names.length > 0) throw usage('--update', names.join(' '), 'all planted bugs beside it');
    if (shard !== undefined) throw usage('--update', '--shard', 'all hunts');
    checkPage();
  }
  const all = Number(sizeOf(huntsOf(request)));
  const jobs = Math.max(1, Math.min(wanted, all));
  const display: Display<Progress> = {
    share: ({ done }) => done / all,
    describe: ({ done, found, events }, elapsedMs) =>
      [
        `${grouped(done)} of ${plural(all, 'hunt')}`,
        `${grouped(found)} successful`,
        `${perSecond(events, elapsedMs)} events/s`,
      ].join(', '),
  };
  return underWatch(terminal, display, async (watch) => {
    // The first hunt may take a while.
    watch.onProgress({ done: 0, events: 0, simulatedUs: 0, faultsApplied: 0, found: 0 });
    const outcome = await runHunts(request, jobs, watch);
    watch.pause();
    if (results !== null && outcome.isComplete) {
      const state = huntsState(outcome);
      writeResult(results, huntsPart, { peer: PLANTED, request, state });
    }
    const end = { work: plural(jobs, 'worker'), missing: null };
    return concludeHunts(terminal, outcome, { ...end, json, update: update === true });
  });
}

/** The options of `raft-sim bugs`, and what they ask for. */

export const DEFAULT_CAP = 300_000;
/** A worker must come to the end of a hunt before it is taken for one in an endless loop. */
export const MAX_CAP = 5_000_000;

/** The values of --oracles. */
export const ORACLES: Readonly<Record<string, readonly OracleSet[]>> = {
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

/** What hunts are asked for. Throws RaftSimError E_USAGE if a bug is not known. */
export function huntRequestOf(words: readonly string[], flags: BugsFlags): HuntRequest {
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
    rules: choiceOf(flags),
    shard,
  };
}

/** The planted bugs that are meant, each once and in the order of the catalogue. Throws RaftSimError E_USAGE. */
function parseBugs(words: readonly string[]): readonly string[] {
  if (words.length === 0) return PLANTED_BUGS.map(({ name }) => name);
  const names = [...PLANTED_BUGS, ...DEPRECATED_BUGS].map(({ name }) => name);
  const wanted = words.map((word) => word.replace(/^bug-/, ''));
  words.forEach((word, i) => {
    if (names.includes(wanted[i]!)) return;
    const hint = didYouMean(wanted[i]!, names, `See ${invocation()} list.`);
    throw usage('bugs', word, 'the name of a planted bug', hint);
  });
  return names.filter((name) => wanted.includes(name));
}

/** Names with commas between them, each taken once. Throws RaftSimError E_USAGE. */
export function parseStrategies(text: string): readonly string[] {
  const words = text.split(',');
  const names = allStrategies().map(({ name }) => name);
  for (const word of words) {
    if (strategyNamed(word) !== undefined) continue;
    const hint = didYouMean(word, names, `There are: ${names.join(', ')}.`);
    throw usage('--strategy', word, 'the name of a strategy', hint);
  }
  return [...new Set(words)];
}

/** The best and the baseline, if they are there; all of them otherwise. */
export function defaultStrategies(): readonly string[] {
  const preferred = ['portfolio', 'uniform'];
  const isThere = preferred.every((name) => strategyNamed(name) !== undefined);
  return isThere ? preferred : allStrategies().map(({ name }) => name);
}
