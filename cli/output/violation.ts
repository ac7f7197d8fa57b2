/** Rows that the reports of violations share: the conflict, its cause or suspects, and the disabled checks. */
import type { ReportedFailure } from '../../project/config/reporter.ts';
import { NONE } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { COLUMNS, wrapRow } from '../../lib/wrap.ts';
import { linesToLookAt } from '../../record/cause/sources.ts';
import type { Conflict } from '../../record/cause/conflict-type.ts';
import {
  detailLines,
  lookAtLines,
  reportRow,
  type ReportOptions,
} from '../../record/counterexample/report.ts';
import { describeDisabled } from '../../record/format/checks.ts';
import type { DisabledCheck } from '../../sim/check/disabled.ts';
import { label } from './format.ts';
import type { Terminal } from './terminal.ts';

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

/** The cause and the history of a run that was not shrunk. Without a history, the conflicting fact has a row. */
export function conflictLines(
  conflict: Conflict | string | null,
  options: ReportOptions = {},
): string[] {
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
