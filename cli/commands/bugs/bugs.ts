/** `raft-sim bugs`: how many events, runs and seconds each strategy needs to find each planted bug. */
import { Option, type Command } from 'commander';
import type { Progress } from '../../../campaign/engine/kind.ts';
import { sizeOf } from '../../../campaign/engine/shard.ts';
import { huntsPart, huntsState } from '../../../campaign/journal/hunts-part.ts';
import { writeResult } from '../../../campaign/journal/result.ts';
import { runHunts } from '../../../campaign/kinds/hunt/hunts.ts';
import { huntsOf, MAX_REPEAT, MAX_SERIES } from '../../../campaign/kinds/hunt/request.ts';
import { jobsOption } from '../../options/common.ts';
import { outputFile } from '../../options/output.ts';
import { parseInteger, parsePeerRange, usage } from '../../options/parse.ts';
import { withOption, withoutOption } from '../../options/rules.ts';
import { resultsOf, resultsOption, shardOption, withShardHelp } from '../../options/shard.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import { grouped, perSecond, plural, invocation } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { underWatch, type Display } from '../../terminal/watch.ts';
import { concludeHunts } from './conclude.ts';
import {
  DEFAULT_CAP,
  defaultStrategies,
  huntRequestOf,
  MAX_CAP,
  ORACLES,
  parseStrategies,
  type BugsFlags,
} from './options.ts';
import { checkPage } from './page.ts';
import { filled } from '../../options/filled.ts';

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
