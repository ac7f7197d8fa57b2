/** `raft-sim check-history`: checks a client history from any system for linearizability. */
import type { Command } from 'commander';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import { printable } from '../../../lib/errors.ts';
import { check, LIMITS, readHistory, register } from '../../../linearizability/index.ts';
import { fillHelp } from '../../output/help.ts';
import { outputFile } from '../../options/output.ts';
import { parseInteger } from '../../options/parse.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { invocation, label } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';
import { explainViolation, printVerdict } from './report.ts';
import { historyPage } from './page.ts';

const HELP = fillHelp(`
The history may come from any system, not only from Raft. It is checked against one register per key. It is linearizable if each
operation can take effect atomically at some instant between its invocation and its response.

The file has one event per line, in Jepsen's EDN or in JSON. Each operation has an invocation event and a completion event:
  {:process 0, :type :invoke, :f :write, :value 3}
  {"process": 0, "type": "ok", "f": "write", "value": 3}
f is read, write, append or cas. If every value is a pair, as with jepsen.independent, its first element is the key. JSON events
may have a "key" field instead.

The exit code is 0 if the history is linearizable, 1 if it is not, and 5 if the search reached its limit.

Examples
  ${invocation()} check-history store/latest/history.edn
  ${invocation()} check-history history.jsonl --html history.html`);

interface CheckFlags {
  readonly steps: number;
  readonly html?: string;
}

/** Enough for about a million operations. */
const MAX_BYTES = 256 * 1024 * 1024;

/** Adds the command to `program`. */
export function addCheckHistoryCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  program
    .command('check-history')
    .description('check that a client history is linearizable')
    .argument('<file>', 'the history, in EDN or JSON')
    .option(
      '--steps <N>',
      'give up after N search steps',
      (text) => parseInteger('--steps', text, 1, Number.MAX_SAFE_INTEGER),
      LIMITS.steps,
    )
    .option('--html <file>', 'write a diagram of the violation to this file', outputFile('--html'))
    .addHelpText('after', HELP)
    .action((file: string, flags: CheckFlags) => {
      finish(checkHistory(terminal, file, flags));
    });
}

/** Returns the exit code. Throws RaftSimError if the file is not a valid history. */
function checkHistory(terminal: Terminal, file: string, { steps, html }: CheckFlags): ExitCode {
  const history = readHistory(readTextFile(file, 'a history', MAX_BYTES), file);
  const verdict = check(register, history, { ...LIMITS, steps });
  const finding = verdict.verdict === 'not-linearizable' ? explainViolation(verdict.part) : null;
  printVerdict(terminal, { history, verdict, finding });
  if (html !== undefined && finding !== null) {
    writeArtefactTo(html, historyPage(finding), '--html');
    terminal.out(`${label('HTML')}${printable(html)}`);
  }
  if (verdict.verdict === 'unknown') return ExitCode.Limit;
  return finding === null ? ExitCode.Pass : ExitCode.Violation;
}
