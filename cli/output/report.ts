/** A report is a list of rows. Commands build it as data, and each format has one renderer. */
import type { Verdict } from '../../campaign/verdict.ts';
import { printable } from '../../lib/errors.ts';
import { label } from './format.ts';
import { wrapping, type Style, type Terminal } from './terminal.ts';

/**
 * The name is a label, `''` to continue the row above, {@link ITEM} or {@link LINE}. A row whose
 * text is not a string is omitted, so `condition && text` makes it optional.
 */
export type Row = readonly [
  name: string,
  text: string | false | null | undefined,
  style?: Style | undefined,
];

/** Marks an indented line below a row. */
export const ITEM = '    ';
/** Marks a line without a label or an indent. */
export const LINE = '\n';

/** Prints rows in at most 80 columns, with control characters escaped. */
export function printRows(output: Terminal, rows: readonly Row[]): void {
  const terminal = wrapping(output);
  for (const [name, text, style] of rows) {
    if (typeof text !== 'string') continue;
    const head = name === LINE ? '' : name === ITEM ? ITEM : label(name);
    const safe = printable(text);
    terminal.out(head + (style === undefined ? safe : terminal.style(style, safe)));
  }
}

/** The rows that are present, as the names and texts that other formats render. */
export function factsOf(rows: readonly Row[]): readonly (readonly [string, string])[] {
  return rows.flatMap(([name, text]) => (typeof text === 'string' ? [[name, text] as const] : []));
}

/** A title after a blank line. */
export function titleRows(title: string, style: Style = 'bold'): readonly Row[] {
  return [
    [LINE, ''],
    [LINE, title, style],
  ];
}

/** Red means that the code under test is wrong, and yellow that this is not known. */
export function colourOf(verdict: Verdict['verdict']): Style {
  if (verdict === 'passed') return 'green';
  return ['failed', 'diverged', 'lost'].includes(verdict) ? 'red' : 'yellow';
}

/** The verdict with all its reasons. */
export function verdictRows({ verdict, summary, reasons }: Verdict): readonly Row[] {
  return [
    ['Verdict', summary, colourOf(verdict)],
    ...reasons.slice(1).map((reason): Row => ['', `also, ${reason}`]),
  ];
}
