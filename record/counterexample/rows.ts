/** The labelled rows of a report. A passing run needs them too, so this loads no diagnosis. */
import { printable } from '../../lib/errors.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { REPORT_COLUMNS, wrapBelow } from '../../lib/wrap.ts';
import { withoutServers } from '../../sim/check/liveness/liveness.ts';
import { sentenceOf, type Violation } from '../../sim/check/violation.ts';

export const INDENT = 13;

/** Returns a labelled row, wrapped. */
export function reportRow(label: string, text: string, columns = REPORT_COLUMNS): string[] {
  return wrapBelow(`  ${label}`.padEnd(INDENT) + printable(text), INDENT, columns);
}

/** Returns a row for each note. Every report prints them directly below the violation's sentence. */
export function noteLines(notes: readonly ReportNote[] = [], columns = REPORT_COLUMNS): string[] {
  return notes.flatMap(({ text }) => reportRow('Note', text, columns));
}

export interface ViolationOptions {
  /** Whether the final states of a stall will follow, so that the sentence need not list them. Default: false. */
  readonly hasTable?: boolean;
  /** Default: true. */
  readonly hasRule?: boolean;
  /** Styles the text of the sentence, line by line. */
  readonly emphasise?: (text: string) => string;
}

/** The violation, its notes and its rule, as every command and every test prints them. */
export function violationLines(
  violation: Violation,
  columns = REPORT_COLUMNS,
  { hasTable = false, hasRule = true, emphasise = String }: ViolationOptions = {},
): string[] {
  const sentence = hasTable ? withoutServers(violation) : sentenceOf(violation);
  return [
    ...reportRow('Violation', sentence, columns).map(
      (line) => line.slice(0, INDENT) + emphasise(line.slice(INDENT)),
    ),
    ...noteLines(violation.notes, columns),
    ...(hasRule ? ruleLines(violation, columns) : []),
  ];
}

/** The rule that was violated, and the violation's drawing. */
export function ruleLines(
  { statement, source, drawing = [] }: Violation,
  columns = REPORT_COLUMNS,
): string[] {
  return [
    ...reportRow('Rule', `${statement} [${source}]`, columns),
    ...foldDrawing(drawing, columns - 4).map((line) => `    ${line}`),
  ];
}

/** Cuts a drawing that is too wide into bands, one below the other, so its rows stay aligned. */
export function foldDrawing(drawing: readonly string[], width: number): string[] {
  const rows = drawing.map((row) => printable(row));
  const widest = Math.max(0, ...rows.map((row) => row.length));
  const lines: string[] = [];
  for (let at = 0; at < widest; at += width) {
    if (at > 0) lines.push('(continued)');
    lines.push(...rows.map((row) => row.slice(at, at + width)));
  }
  return lines;
}
