/** `raft-sim merge`: the report of a campaign whose parts were done elsewhere, as one machine would have printed it. */
import type { Command } from 'commander';
import { findResults, kindOfResult } from '../../../campaign/journal/merge.ts';
import type { PartName } from '../../../campaign/journal/part-kind.ts';
import { filled } from '../../options/filled.ts';
import { outputDirectory, outputFile } from '../../options/output.ts';
import { usage } from '../../options/parse.ts';
import { reporterOption } from '../../reporters/reporters.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import { grouped, invocation } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { underWatch, type Display } from '../../terminal/watch.ts';
import { mergeBugs } from './bugs.ts';
import { mergeCoverage } from './coverage.ts';
import { mergeCrashPoints } from './crash-points.ts';
import { mergeFuzz } from './fuzz.ts';
import { mergeLab } from './lab.ts';
import type { MergeFlags, MergeProgress, Merger } from './request.ts';

const HELP = filled(`
Machines that share a campaign do one part each, with the same command but for --shard. merge sees which command has left the
--results, and adds them up: report, hash and exit code are those of one machine that has done all of it, as are the first seeds
of all failures. Only times and speeds differ. Regressions are replayed here, and --strict is judged here, on the whole.

If a part is missing, or was killed, the report names it, and the exit code is 6 unless something has failed. The same command
does it again; of 'fuzz' and 'coverage' it goes on where the part was killed.

Examples
  ${invocation()} fuzz --seeds 1..1000000 --shard 3/16   on the third of sixteen machines; writes results/
  ${invocation()} lab --seeds 1..1000 --shard auto       where the variables of Slurm or of a CI service say which part
  ${invocation()} merge results`);

/** For each kind of campaign who merges it, and the options that it takes. */
const MERGERS: Readonly<Record<PartName, readonly [Merger, ...(keyof MergeFlags)[]]>> = {
  fuzz: [mergeFuzz, 'report', 'regressions', 'strict', 'verbose', 'reporter'],
  coverage: [mergeCoverage, 'strict', 'html', 'json'],
  lab: [mergeLab, 'reporter'],
  bugs: [mergeBugs, 'json', 'update'],
  'crash-points': [mergeCrashPoints],
};

/** Work that is done sooner needs no display. */
const QUIET_MS = 2_000;

/** Adds the command to `program`. */
export function addMergeCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  program
    .command('merge')
    .description('add up the results of a campaign whose parts ran elsewhere')
    .argument('<results...>', 'directories or files that --results has written')
    .option(
      '--report <directory>',
      'fuzz: directory for pages of failures, to open in a browser',
      outputDirectory('--report'),
    )
    .option('--no-code', "fuzz: leave the peer's code out of these pages")
    .option('--regressions <directory>', 'fuzz: directory of schedules to replay first')
    .option('--strict', 'fuzz, coverage: fail if something that should have been tested was not')
    .option(
      '--verbose',
      'fuzz: also print how often each fault, situation and invariant had its turn',
    )
    .option('--html <file>', 'coverage: also write the tables to this file', outputFile('--html'))
    .option(
      '--json <file>',
      'coverage, bugs: also write all of it to this file',
      outputFile('--json'),
    )
    .option('--update', 'bugs: write the tables into docs/bug-finding.md')
    .addOption(reporterOption())
    .addHelpText('after', HELP)
    .action(async (results: readonly string[], flags: MergeFlags, command: Command) => {
      const files = findResults(results);
      const kind = kindOfResult(files[0]!);
      const [merge, ...taken] = MERGERS[kind];
      for (const { long, name } of givenIn(command)) {
        if (!taken.includes(name)) throw usage(long, `results of ${kind}`, whoTakes(name));
      }
      const display: Display<MergeProgress> = {
        share: ({ done, all }) => done / all,
        describe: ({ done, all, of }) => `${grouped(done)} of ${grouped(all)} ${of}`,
        quietMs: QUIET_MS,
      };
      finish(
        await underWatch(terminal, display, (watch) => merge({ terminal, files, flags, watch })),
      );
    });
}

/** The options on the command line that not every kind takes. */
function givenIn(
  command: Command,
): readonly { readonly long: string; readonly name: keyof MergeFlags }[] {
  const all = Object.values(MERGERS).flatMap(([, ...names]) => names);
  return [...new Set(all)]
    .filter((name) => command.getOptionValueSource(name) === 'cli')
    .map((name) => ({ long: `--${name}`, name }));
}

function whoTakes(option: keyof MergeFlags): string {
  const kinds = Object.entries(MERGERS).filter(([, [, ...names]]) => names.includes(option));
  return `those of ${kinds.map(([name]) => name).join(' or ')}`;
}
