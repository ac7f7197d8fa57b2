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

/** Returns a row for each note. Every report prints them between the violation's sentence and its rule. */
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
  /** The row that names the function to look at. Default: none. */
  readonly lookAt?: readonly string[];
  /** The lines of the report that precede these. Default: 1, the headline. */
  readonly linesAbove?: number;
}

/** The function to look at is named within this many lines of a report. */
const FIRST_LINES = 5;

/**
 * The violation, the function to look at, the notes, the rule and the drawing, as every command and every test
 * prints them. The functions precede a sentence that would push one of them out of the first lines.
 */
export function violationLines(
  violation: Violation,
  columns = REPORT_COLUMNS,
  options: ViolationOptions = {},
): string[] {
  const {
    hasTable = false,
    hasRule = true,
    emphasise = String,
    lookAt = [],
    linesAbove = 1,
  } = options;
  const { statement, source, notes, drawing = [] } = violation;
  const text = hasTable ? withoutServers(violation) : sentenceOf(violation);
  const sentence = reportRow('Violation', text, columns).map(
    (line) => line.slice(0, INDENT) + emphasise(line.slice(INDENT)),
  );
  const rule = [
    ...reportRow('Rule', `${statement} [${source}]`, columns),
    ...foldDrawing(drawing, columns - 4).map((line) => `    ${line}`),
  ];
  return [
    ...(linesAbove + sentence.length + lookAt.length <= FIRST_LINES
      ? [...sentence, ...lookAt]
      : [...lookAt, ...sentence]),
    ...noteLines(notes, columns),
    ...(hasRule ? rule : []),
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
