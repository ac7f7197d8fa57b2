/** `raft-sim check-history`: checks client histories from any system for linearizability. */
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { LIMITS } from '../../../linearizability/check.ts';
import { readValue } from '../../../linearizability/read/history-file.ts';
import { KEY_LAYOUTS, type KeyLayout } from '../../../linearizability/read/keys.ts';
import { ORDERS, type Order } from '../../../linearizability/read/order.ts';
import { fillHelp } from '../../output/help.ts';
import { outputFile, requireOther } from '../../options/output.ts';
import { parseInteger, usage } from '../../options/parse.ts';
import { printError } from '../../output/errors.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import { grouped, invocation, label } from '../../output/format.ts';
import type { Terminal } from '../../output/terminal.ts';
import { analyse } from './analysis.ts';
import { loadHistory, searchBytes, STDIN } from './input.ts';
import { printAnalysis } from './report.ts';
import { historyPage } from './page.ts';
import type { AddCommand } from '../../options/add-command.ts';

const HELP = fillHelp(`
A history may come from any system, not only from Raft. It is checked against one register per key. It is linearizable if each
operation can take effect atomically at some instant between its invocation and its response.

Each operation has an invocation event and a completion event, in EDN, in JSON or in the columns of Jepsen's logs:
  {:process 0, :type :invoke, :f :write, :value 3}
  {"process": 0, "type": "ok", "f": "write", "value": 3}
  1  :invoke  :read  nil
f is read, write, append, cas or txn. See docs/histories.md.

--keys pairs takes the key from the first half of each value, as jepsen.independent writes it.

The order of the file is wrong if the logs of several clients were concatenated. The check therefore stops if index
decreases, or if ordering by time gives another verdict; choose with --order. A time is a number or an RFC 3339
timestamp from one clock. An operation that ends at the time at which another begins is concurrent with it.

For a large file, NODE_OPTIONS=--max-old-space-size=8192 raises Node's heap.

Each file is checked separately. The exit code is 1 if a history is not linearizable, else 3 if a file is invalid, else 5 if a
search reached its limit, else 0.

Examples
  ${invocation()} check-history store/latest/history.edn
  ${invocation()} check-history --initial 0 histories/*.edn
  ${invocation()} check-history history.jsonl --html history.html`);

interface CheckFlags {
  /** Wrapped, because Commander replaces an option's value of null. */
  readonly initial?: { readonly value: unknown };
  readonly keys?: KeyLayout;
  readonly order?: Order;
  readonly steps: number;
  readonly html?: string;
}

export const addCheckHistoryCommand: AddCommand = (program, terminal, finish) => {
  program
    .command('check-history')
    .description('check that a client history is linearizable')
    .argument('<file...>', "histories in EDN, JSON or Jepsen's columns; - is standard input")
    .option('--initial <value>', 'first value of every register (default: nil)', parseInitial)
    .option(
      '--keys <where>',
      'none, field, or pairs of key and value (default: inferred)',
      oneOf('--keys', KEY_LAYOUTS),
    )
    .option(
      '--order <by>',
      'file or time: what orders the events, if the two disagree',
      oneOf('--order', ORDERS),
    )
    .option(
      '--steps <N>',
      'give up after N search steps',
      (text) => parseInteger('--steps', text, 1, Number.MAX_SAFE_INTEGER),
      LIMITS.steps,
    )
    .option('--html <file>', 'write a diagram of the violation to this file', outputFile('--html'))
    .addHelpText('after', HELP)
    .action(async (paths: readonly string[], flags: CheckFlags) => {
      finish(await checkHistories(terminal, paths, flags));
    });
};

function parseInitial(text: string): CheckFlags['initial'] {
  try {
    return { value: readValue(text, '--initial') };
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    throw usage('--initial', text, 'one value in EDN or JSON');
  }
}

function oneOf<T extends string>(option: string, choices: readonly T[]): (text: string) => T {
  return (text) => {
    const choice = choices.find((each) => each === text);
    if (choice === undefined) throw usage(option, text, `one of ${choices.join(', ')}`);
    return choice;
  };
}

/** The outcomes of a file, in the order in which they decide the exit code. */
const OUTCOMES = [
  [ExitCode.Violation, 'not linearizable'],
  [ExitCode.BadInput, 'invalid'],
  [ExitCode.Limit, 'unknown'],
  [ExitCode.Pass, 'linearizable'],
] as const;

async function checkHistories(
  terminal: Terminal,
  paths: readonly string[],
  flags: CheckFlags,
): Promise<ExitCode> {
  if (flags.html !== undefined) {
    requireOther('--html', flags.html, paths, 'another file than a history');
  }
  if (paths.indexOf(STDIN) !== paths.lastIndexOf(STDIN)) {
    throw usage('check-history', STDIN, 'standard input at most once');
  }
  if (paths.length === 1) return checkHistory(terminal, paths[0]!, flags, flags.html);
  const codes: ExitCode[] = [];
  for (const path of paths) {
    terminal.out(terminal.style('bold', printable(path)));
    // The page shows the first violation.
    const html = codes.includes(ExitCode.Violation) ? undefined : flags.html;
    try {
      codes.push(await checkHistory(terminal, path, flags, html));
    } catch (error) {
      if (!(error instanceof RaftSimError) || error.code === 'E_WRITE') throw error;
      codes.push(printError(terminal, error));
    }
    terminal.out('');
  }
  const outcomes = OUTCOMES.filter(([code]) => codes.includes(code));
  const counts = outcomes.map(
    ([code, words]) => `${grouped(codes.filter((each) => each === code).length)} ${words}`,
  );
  terminal.out(`${label('Files')}${counts.join(', ')}`);
  return outcomes[0]![0];
}

/** Returns the exit code. Rejects with RaftSimError if the file is not a valid history. */
async function checkHistory(
  terminal: Terminal,
  path: string,
  { initial, keys, order, steps }: CheckFlags,
  html: string | undefined,
): Promise<ExitCode> {
  const file = await loadHistory(path, { keys, order });
  const analysis = analyse(file, {
    initial: initial?.value,
    order,
    hasKeyLayout: keys !== undefined,
    limits: { ...LIMITS, steps, stateBytes: searchBytes() },
  });
  printAnalysis(terminal, analysis);
  const { verdict, finding } = analysis;
  if (html !== undefined && finding !== null) {
    writeArtefactTo(html, historyPage(file.source, finding), '--html');
    terminal.out(`${label('HTML')}${printable(html)}`);
  }
  if (verdict.verdict === 'unknown') return ExitCode.Limit;
  return finding === null ? ExitCode.Pass : ExitCode.Violation;
}
