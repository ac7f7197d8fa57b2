/** `raft-sim trends`: what a history of campaigns comes to. */
import type { Command } from 'commander';
import { readHistory } from '../../../campaign/history/history.ts';
import { trendsOf, type Trends } from '../../../campaign/history/trends.ts';
import { printable, RaftSimError, jsonText } from '../../../lib/errors.ts';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { filled } from '../../options/filled.ts';
import { outputFile, requireOther } from '../../options/output.ts';
import { printUnread } from '../../options/since.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { invocation, label } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { trendsPage } from './page.ts';
import { printTrends } from './report.ts';

const HELP = filled(`
fuzz --since keeps a result of each campaign in a directory. trends shows what they come to: seeds, events, speed and the
situations reached on each day, and each kind of failure with where it was first and last seen.

How rarely runs fail is said of the newest version of the code only, and holds whenever and however often you look. A failure
is called mended if newer code has run for so long without it that luck explains it with 5 % at most.

Files that cannot be read are named and passed over. The exit code is 0 if there is a result, whatever it says.

Examples
  ${invocation()} fuzz --since results --time 10m   each night
  ${invocation()} trends results --html trends.html`);

interface TrendsFlags {
  readonly html?: string;
  readonly json?: string;
}

/** Adds the command to `program`. */
export function addTrendsCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  program
    .command('trends')
    .description('show what campaigns came to from day to day')
    .argument('<directory>', 'where fuzz --since or --results has left them')
    .option('--html <file>', 'also write a page with charts to this file', outputFile('--html'))
    .option('--json <file>', 'also write all figures to this file', outputFile('--json'))
    .addHelpText('after', HELP)
    .action((directory: string, flags: TrendsFlags) => {
      finish(trends(terminal, directory, flags));
    });
}

/** Returns the exit code. Throws RaftSimError: E_FILE if there is no result, E_USAGE or E_WRITE if a file cannot be written. */
function trends(terminal: Terminal, directory: string, { html, json }: TrendsFlags): ExitCode {
  if (html !== undefined && json !== undefined) {
    requireOther('--json', json, [html], 'another file than that of --html');
  }
  const all = trendsOf(readHistory(directory));
  printUnread(terminal, all.unread);
  if (all.trends.length === 0) {
    const expected = 'results of fuzz --since or fuzz --results';
    throw new RaftSimError('E_FILE', { source: directory, found: 'none', expected });
  }
  printTrends(terminal, all);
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

/** Trends as JSON, for other programs. */

export const TRENDS_FORMAT = 'raft-sim/trends';
export const TRENDS_VERSION = 1;

/** The text of the file. Seeds are texts: JSON numbers are too small for them. */
export function trendsJson({ trends, unread }: Trends): string {
  const file = {
    format: TRENDS_FORMAT,
    formatVersion: TRENDS_VERSION,
    trends: trends.map(({ asked, ...rest }) => ({
      ...rest,
      asked: { ...asked, rules: JSON.parse(asked.rules) as unknown },
    })),
    unread: unread.map(({ code, message }) => ({ code, message })),
  };
  const plain: unknown = JSON.parse(
    JSON.stringify(file, (_, value: unknown) =>
      typeof value === 'bigint' ? String(value) : value,
    ),
  );
  return `${jsonText(plain, 1)}\n`;
}
