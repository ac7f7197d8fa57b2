/** The labelled rows of a report. A passing run needs them too, so this loads no diagnosis. */
import { printable } from '../../lib/errors.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { REPORT_COLUMNS, wrap, wrapBelow } from '../../lib/wrap.ts';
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

/** A word or a member of a list, with the spaces before it. A quoted string is never divided. */
const PIECE = / *(?:(?:"(?:\\.|[^"\\])*"|\B'[^']*'\B|[^ ,])+,?|,)/g;

/**
 * Continues each row that is too wide directly below its last column. Only a line with a string that fits
 * nowhere may be wider than `width`.
 */
export function foldDrawing(drawing: readonly string[], width: number): string[] {
  return drawing.flatMap((row) => {
    const lines = [''];
    let indent = 0;
    for (const piece of printable(row).match(PIECE) ?? []) {
      const [line, text] = [lines.at(-1)! + piece, piece.trimStart()];
      if (piece.startsWith('  ')) indent = line.length - text.length;
      if (line.length <= width || line === text) lines[lines.length - 1] = line;
      else lines.push(text.padStart(Math.min(indent + text.length, width)));
    }
    return lines.flatMap((line) => (/["']/.test(line) ? line : wrap(line, width)));
  });
}
