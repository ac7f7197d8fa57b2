/** The labelled rows of a report. A passing run needs them too, so this loads no diagnosis. */
import { printable } from '../../lib/errors.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { REPORT_COLUMNS, wrapBelow } from '../../lib/wrap.ts';

export const INDENT = 13;

/** Returns a labelled row, wrapped. */
export function reportRow(label: string, text: string, columns = REPORT_COLUMNS): string[] {
  return wrapBelow(`  ${label}`.padEnd(INDENT) + printable(text), INDENT, columns);
}

/** Returns a row for each note. Every report prints them directly below the violation's sentence. */
export function noteLines(notes: readonly ReportNote[] = [], columns = REPORT_COLUMNS): string[] {
  return notes.flatMap(({ text }) => reportRow('Note', text, columns));
}
