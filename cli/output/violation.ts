/** Rows that the reports of violations share: the conflict, its cause or suspects, and the disabled checks. */
import type { ReportedFailure } from '../../project/config/reporter.ts';
import { NONE } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { COLUMNS, REPORT_COLUMNS, wrapRow } from '../../lib/wrap.ts';
import { linesToLookAt } from '../../record/cause/sources.ts';
import type { Conflict } from '../../record/cause/conflict-type.ts';
import type { CounterexampleTrace } from '../../record/counterexample/counterexample.ts';
import { printCounterexample } from '../../record/counterexample/print.ts';
import {
  detailLines,
  findingsOf,
  lookAtLines,
  reportRow,
  type ReportOptions,
} from '../../record/counterexample/report.ts';
import { describeDisabled } from '../../record/format/checks.ts';
import type { DisabledCheck } from '../../sim/check/disabled.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { label } from './format.ts';
import { printViolation } from './print-violation.ts';
import { printRows, type Row } from './report.ts';
import { wrapping, type Terminal } from './terminal.ts';

/** The line that a report names first, or that of the last row of its history, for reporters. */
export function suspectOf(conflict: Conflict | string | null): ReportedFailure['suspect'] {
  const [place] = conflict === null || typeof conflict === 'string' ? [] : linesToLookAt(conflict);
  return place && { file: place.file, line: place.line };
}

/** Prints the function to look at and {@link conflictLines}, for a command that words the violation itself. */
export function printConflict(terminal: Terminal, conflict: Conflict | string | null): void {
  const columns = Number.isFinite(terminal.columns) ? terminal.columns : COLUMNS;
  const lines = [...lookAtLines(conflict, columns), ...conflictLines(conflict, { columns })];
  for (const line of lines) terminal.out(line);
}

/** Reports a run that was not shrunk, below `linesAbove` lines. The caller's `rows` precede the cause. */
export function printDiagnosis(
  output: Terminal,
  violation: Violation,
  conflict: Conflict | string | null,
  { verbose = false, linesAbove = 1, rows = [] as readonly Row[] },
): void {
  const terminal = wrapping(output, REPORT_COLUMNS);
  const lookAt = lookAtLines(conflict, terminal.columns);
  const hasTable = typeof conflict !== 'string' && conflict?.stall?.servers[0] !== undefined;
  printViolation(terminal, violation, { hasTable, lookAt, linesAbove });
  printRows(terminal, rows);
  for (const line of conflictLines(conflict, { columns: terminal.columns, verbose }))
    terminal.out(line);
}

/** A headline names the `original` check. If the shrunk run violates another, this completes it and prints a second. */
export function printOtherCheck(terminal: Terminal, original: Violation, check?: string): void {
  if (check === undefined || check === original.property) return;
  printViolation(terminal, original, { hasRule: false });
  terminal.out(terminal.style('red', printable(`The shrunk run violates ${check} instead:`)));
}

/** Reports a shrunk run with its whole history and its messages. `maxSteps` is as for `printCounterexample`. */
export function printInFull(
  terminal: Terminal,
  story: CounterexampleTrace,
  maxSteps?: number,
): void {
  const lookAt = lookAtLines(findingsOf(story), wrapping(terminal).columns);
  // The steps end with the drawing.
  const violation = story.header.violation && { ...story.header.violation, drawing: [] };
  if (violation !== null) printViolation(terminal, violation, { hasTable: true, lookAt });
  const colours = { broken: 'red', reference: 'yellow', lost: 'cyan', faint: 'dim' } as const;
  const lines = printCounterexample(
    story,
    (part, text) => terminal.style(colours[part], text),
    terminal.columns,
    { maxSteps, omitsViolation: true },
  );
  for (const line of [...lines, '']) terminal.out(line && `  ${line}`);
}

/** The cause and the history of a run that was not shrunk. Without a history, the conflicting fact has a row. */
function conflictLines(conflict: Conflict | string | null, options: ReportOptions = {}): string[] {
  if (conflict === null || typeof conflict === 'string') return detailLines(conflict, options);
  const { earlier, later, history } = conflict;
  const lines = detailLines(conflict, options);
  if (history !== undefined) return [...lines, ''];
  // The violation has stated its own fact. The facts of a liveness failure belong to no server.
  if (earlier === null || earlier.event === later.event || later.node === NONE) return lines;
  const other = later.kind === 'compared' ? later : earlier;
  return [
    ...reportRow('Conflict', `with #${other.event}: ${other.text}`, options.columns),
    ...lines,
  ];
}

/** Prints the disabled checks, unless there are none worth naming. */
export function printDisabled(terminal: Terminal, unwatched: readonly DisabledCheck[]): void {
  const text = printable(describeDisabled(unwatched));
  if (text === '') return;
  // Summaries count a check that cannot apply as not applicable, and not as disabled.
  const name = unwatched.some(({ why }) => why === 'left-out') ? 'Disabled' : 'Not run';
  for (const line of wrapRow(label(name), text)) terminal.out(line);
}
