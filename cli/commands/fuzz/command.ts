/** `raft-sim fuzz`: its options. */
import type { Command } from 'commander';
import { CORPUS_DIRECTORY } from '../../../campaign/corpus/regressions.ts';
import { MOST_FAILURES } from '../../../campaign/journal/fuzz-part.ts';
import { findJournal } from '../../../campaign/journal/resume.ts';
import { isStoredCampaign } from '../../../campaign/journal/stored.ts';
import { jobsOption } from '../../options/common.ts';
import { outputDirectory } from '../../options/output.ts';
import { parseDuration, parseInteger, parseSeedRange } from '../../options/parse.ts';
import { endToEndOption, withOption, withoutOption } from '../../options/rules.ts';
import { chosen, peersOfRuns, scenarioOfRuns, strategyOption } from '../../options/scenario.ts';
import { resultsOption, shardOption, withShardHelp } from '../../options/shard.ts';
import { reporterOption } from '../../reporters/reporters.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { fuzz } from './fuzz.ts';
import { fuzzOptionsOf, type FuzzFlags } from './options.ts';
import { reportStored } from './stored.ts';
import { filled } from '../../options/filled.ts';
import { invocation } from '../../terminal/format.ts';

const FUZZ_HELP = filled(`
Each seed is one run. In the default scenario most runs are walks: a strategy chooses each next event. Others run by the
clock: 20 simulated seconds with faults drawn from the seed, then 10 in which the cluster must recover. All invariants are
checked after every event. One seed in twenty is run twice and must give the same run.

Each failure is run again and explained, and its schedule is written to a file for 'replay'. Apart from the line on speed,
the report depends only on the seeds, not on --jobs.

--report also writes each failure as a page (see 'explore'), as found and shrunk, with its schedule files and an
index.html: an artefact for continuous integration.

With both --seeds and --time, the campaign ends with whichever ends first.

From its third second on, a campaign keeps a journal beside its failures. If it is killed or stopped by Ctrl-C, --resume
continues from there, with the same result in the end. A campaign limited by --time gets the time that was left, or the
new --time.

Regressions come before the seeds: schedules that once failed with the same peer (see 'save'). They must no longer break
any property; decisions that no longer apply are skipped and counted. Regressions of a planted bug must still show it.

Examples
  ${invocation()} fuzz --seeds 1..10000 --strict         for continuous integration
  ${invocation()} fuzz --time 8h --peers 3..7 --max-failures 20
  ${invocation()} fuzz --resume                          after a power cut
  ${invocation()} fuzz --since history --time 10m        each night with new seeds; see 'trends'`);

/** Adds the command to `program`. */
export function addFuzzCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  program
    .command('fuzz')
    .description('run many seeds and look for violations')
    .option(
      '--seeds <A..B>',
      'the seeds to run, both ends included; A.. has no end, from:TEXT begins where the text decides',
      parseSeedRange,
    )
    .option(
      '--time <duration>',
      'start no new runs after this long (default 60s if the seeds have no end)',
      parseDuration,
    )
    .addOption(peersOfRuns())
    .addOption(jobsOption())
    .addOption(scenarioOfRuns())
    .addOption(strategyOption())
    .option(
      '--failures <directory>',
      'directory for the schedule files of failures',
      outputDirectory('--failures'),
      'failures',
    )
    .option(
      '--report <directory>',
      'directory for pages of failures, to open in a browser',
      outputDirectory('--report'),
    )
    .option('--no-code', "leave the peer's code out of these pages")
    .option(
      '--max-failures <N>',
      'stop after this many distinct failures',
      (text) => parseInteger('--max-failures', text, 1, MOST_FAILURES),
      1,
    )
    .option(
      '--regressions <directory>',
      `directory of schedules to replay first (default: ${CORPUS_DIRECTORY}, if it exists)`,
    )
    .addOption(shardOption('seeds'))
    .addOption(resultsOption())
    .option(
      '--since <directory>',
      'go on behind the seeds that the same code has done there, and add to them',
      outputDirectory('--since'),
    )
    .option('--strict', 'fail if something that should have been tested was not')
    .option('--verbose', 'also print how often each fault, situation and invariant had its turn')
    .addOption(reporterOption())
    .addOption(endToEndOption())
    .addOption(withoutOption())
    .addOption(withOption())
    .option('--resume [file]', 'resume an interrupted campaign (default: the one in failures)')
    .addHelpText('after', withShardHelp(FUZZ_HELP, true))
    .action(async (flags: FuzzFlags, command: Command) => {
      const isGiven = (name: string): boolean =>
        command.getOptionValueSource(name) === 'cli' ||
        // A strategy makes another scenario of it.
        (name === 'scenario' && command.getOptionValueSource('strategy') === 'cli');
      if (flags.resume !== undefined && flags.since === undefined) {
        const path = flags.resume === true ? findJournal(flags.failures) : flags.resume;
        if (isStoredCampaign(path)) return finish(reportStored(terminal, [path], flags));
      }
      const scenario = chosen(flags.scenario, flags.strategy);
      finish(await fuzz(terminal, fuzzOptionsOf({ ...flags, scenario }, isGiven)));
    });
}
