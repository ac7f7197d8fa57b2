/** Rows that the reports of violations share: the conflict, its cause or suspects, and the disabled checks. */
import { NONE } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { COLUMNS, wrapRow } from '../../lib/wrap.ts';
import { describeLines, diagnosisRows, type Conflict } from '../../record/cause/conflict.ts';
import { describeDisabled } from '../../record/format/checks.ts';
import type { DisabledCheck } from '../../sim/check/disabled.ts';
import { label } from './format.ts';
import type { Terminal } from './terminal.ts';

export function printConflict(terminal: Terminal, conflict: Conflict | null): void {
  for (const line of conflictLines(conflict)) terminal.out(line);
}

/** The row of the conflicting fact, followed by {@link diagnosisLines}. */
export function conflictLines(conflict: Conflict | null): string[] {
  if (conflict === null) return [];
  // The violation has stated its own fact. The facts of a liveness failure belong to no server.
  const { earlier, later } = conflict;
  if (earlier !== null && earlier.event !== later.event && later.node !== NONE) {
    const other = later.kind === 'compared' ? later : earlier;
    const text = printable(`with #${other.event}: ${other.text}`);
    return [...wrapRow(label('Conflict'), text), ...diagnosisLines(conflict)];
  }
  return diagnosisLines(conflict);
}

/** The rows of the cause or the suspects, with their lines of code. */
export function diagnosisLines(conflict: Conflict): string[] {
  const indent = label('');
  const [verb, places = ''] = describeLines(conflict) ?? [];
  const rows = diagnosisRows(conflict).flatMap((row) => [
    ...wrapRow(label(row.label), row.text),
    ...row.below(COLUMNS - indent.length).map((line) => indent + line),
  ]);
  return verb === 'Look at' ? [...wrapRow(label(verb), places), ...rows] : rows;
}

/** Prints the disabled checks, unless there are none worth naming. */
export function printDisabled(terminal: Terminal, unwatched: readonly DisabledCheck[]): void {
  const text = printable(describeDisabled(unwatched));
  if (text === '') return;
  // Summaries count a check that cannot apply as not applicable, and not as disabled.
  const name = unwatched.some(({ why }) => why === 'left-out') ? 'Disabled' : 'Not run';
  for (const line of wrapRow(label(name), text)) terminal.out(line);
}
