/** `raft-sim trends`: summarises a history of campaigns. */
import { readHistory } from '../../../campaign/history/history.ts';
import { computeTrends, type Trends } from '../../../campaign/history/trends.ts';
import { withoutBigints } from '../../../campaign/journal/file.ts';
import { printable, RaftSimError, jsonText } from '../../../lib/errors.ts';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { fillHelp } from '../../output/help.ts';
import { outputFile, requireOther } from '../../options/output.ts';
import { printUnread } from '../../options/since.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { invocation, label } from '../../output/format.ts';
import { wrapping, type Terminal } from '../../output/terminal.ts';
import { trendsPage } from './page.ts';
import { printTrends } from './report.ts';
import type { AddCommand } from '../../options/add-command.ts';

const HELP = fillHelp(`
fuzz --since keeps the result of each campaign in a directory. trends shows the seeds, events, speed and coverage points of
each day, and when each distinct failure was first and last seen.

The bound on the failure rate applies to the newest version of the code, and stays valid however often you check it. A failure
is marked fixed once its absence from newer code is significant at the 5 % level. Only runs that passed count, and none of
a version in which it may hide among known failures. After an upgrade, runs count only once fuzz --since has seen the
failure's file pass. Coverage leaves out a point if no run has shown what that point needs,
such as snapshots.

Unreadable files are reported and skipped. The exit code is 0 if there is any result, even one with failures.

Examples
  ${invocation()} fuzz --since results --time 10m
  ${invocation()} trends results --html trends.html`);

interface TrendsFlags {
  readonly html?: string;
  readonly json?: string;
}

export const addTrendsCommand: AddCommand = (program, terminal, finish) => {
  program
    .command('trends')
    .description('show the results of campaigns over time')
    .argument('<directory>', 'the directory given to fuzz --since or --results')
    .option('--html <file>', 'also write a page with charts to this file', outputFile('--html'))
    .option('--json <file>', 'also write all figures to this file', outputFile('--json'))
    .addHelpText('after', HELP)
    .action((directory: string, flags: TrendsFlags) => {
      finish(runTrends(terminal, directory, flags));
    });
};

/**
 * Returns the exit code. Throws RaftSimError: E_FILE if there is no result, E_USAGE or E_WRITE if a
 * file cannot be written.
 */
function runTrends(terminal: Terminal, directory: string, { html, json }: TrendsFlags): ExitCode {
  if (html !== undefined && json !== undefined) {
    requireOther('--json', json, [html], 'another file than that of --html');
  }
  const all = computeTrends(readHistory(directory));
  printUnread(terminal, all.unread);
  if (all.trends.length === 0) {
    const expected = 'results of fuzz --since or fuzz --results';
    throw new RaftSimError('E_FILE', { source: directory, found: 'none', expected });
  }
  printTrends(wrapping(terminal), all);
  if (html !== undefined || json !== undefined) terminal.out('');
  if (html !== undefined) write(terminal, 'HTML', '--html', html, trendsPage(all));
  if (json !== undefined) write(terminal, 'JSON', '--json', json, trendsJson(all));
  return ExitCode.Pass;
}

function write(
  terminal: Terminal,
  title: string,
  option: string,
  path: string,
  contents: string,
): void {
  writeArtefactTo(path, contents, option);
  terminal.out(`${label(title)}${printable(path)}`);
}

export const TRENDS_FORMAT = 'raft-sim/trends';
export const TRENDS_VERSION = 3;

/** Trends as JSON. Seeds are strings, because they exceed the precision of JSON numbers. */
function trendsJson({ trends, unread }: Trends): string {
  const file = {
    format: TRENDS_FORMAT,
    formatVersion: TRENDS_VERSION,
    trends: trends.map(({ asked, ...rest }) => ({
      ...rest,
      // The format has no count of excused violations.
      versions: rest.versions.map(({ excused: _excused, ...version }) => version),
      asked: { ...asked, rules: JSON.parse(asked.rules) as unknown },
    })),
    unread: unread.map(({ code, message }) => ({ code, message })),
  };
  return `${jsonText(withoutBigints(file), 1)}\n`;
}
