/** `raft-sim check-history`: whether clients of any system were told the truth. */
import type { Command } from 'commander';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import { printable } from '../../../lib/errors.ts';
import { check, LIMITS, readHistory, register } from '../../../linearizability/index.ts';
import { filled } from '../../options/filled.ts';
import { outputFile } from '../../options/output.ts';
import { parseInteger } from '../../options/parse.ts';
import { ExitCode } from '../../terminal/exit-codes.ts';
import { invocation, label } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { findingOf } from './finding.ts';
import { historyPage } from './page.ts';
import { printVerdict } from './report.ts';

const HELP = filled(`
The history may come from any system, not only from Raft. It is linearizable if one register (one for each key) that does one
operation at a time could have given the same answers, each at some moment while its client waited.

A file has an event a line, as EDN from Jepsen or as JSON, for the beginning of each operation and for its end:
  {:process 0, :type :invoke, :f :write, :value 3}
  {"process": 0, "type": "ok", "f": "write", "value": 3}
f is read, write, append or cas. Where every value is a pair, as those of jepsen.independent are, the first one is the key; JSON
may have a field "key".

The exit code is 0 for a linearizable history, 1 for one that is not, and 5 if the limit was reached before it was clear.

Examples
  ${invocation()} check-history store/latest/history.edn
  ${invocation()} check-history history.jsonl --html history.html`);

interface CheckFlags {
  readonly steps: number;
  readonly html?: string;
}

/** Histories of a million operations. */
const MOST_BYTES = 256 * 1024 * 1024;

/** Adds the command to `program`. */
export function addCheckHistoryCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  program
    .command('check-history')
    .description('check that a history of clients is linearizable')
    .argument('<file>', 'the history, in EDN or JSON')
    .option(
      '--steps <N>',
      'give up after so many steps',
      (text) => parseInteger('--steps', text, 1, Number.MAX_SAFE_INTEGER),
      LIMITS.steps,
    )
    .option('--html <file>', 'write a picture of what is wrong to this file', outputFile('--html'))
    .addHelpText('after', HELP)
    .action((file: string, flags: CheckFlags) => {
      finish(checkHistory(terminal, file, flags));
    });
}

/** Returns the exit code. Throws RaftSimError for a file that is no history. */
function checkHistory(terminal: Terminal, file: string, { steps, html }: CheckFlags): ExitCode {
  const history = readHistory(readTextFile(file, 'a history', MOST_BYTES), file);
  const verdict = check(register, history, { ...LIMITS, steps });
  const finding = verdict.verdict === 'not-linearizable' ? findingOf(verdict.part) : null;
  printVerdict(terminal, { history, verdict, finding });
  if (html !== undefined && finding !== null) {
    writeArtefactTo(html, historyPage(finding), '--html');
    terminal.out(`${label('HTML')}${printable(html)}`);
  }
  if (verdict.verdict === 'unknown') return ExitCode.Limit;
  return finding === null ? ExitCode.Pass : ExitCode.Violation;
}
