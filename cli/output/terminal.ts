/** Where the command line prints: colours where the stream takes them, and no fuss when a reader goes away. */
import { styleText, stripVTControlCharacters } from 'node:util';
import { printable } from '../../lib/errors.ts';
import { COLUMNS } from '../../lib/wrap.ts';
import { ExitCode } from './exit-codes.ts';
import { invocation, label } from './format.ts';

export type Style = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan';

export interface Terminal {
  /** Prints a line to stdout; reports and traces go here. A terminal breaks it between words. */
  out(line: string): void;
  /** The same for what another program may read: nothing is broken. */
  data(text: string): void;
  /** Prints a line to stderr; progress and errors go here. */
  err(line: string): void;
  /** The text in this style, or as it is where stdout shows no colours (pipes, NO_COLOR). */
  style(style: Style, text: string): string;
  /** The same for stderr. */
  styleErr(style: Style, text: string): string;
  /** The width of stdout. Absent or Infinity if it is not a terminal. */
  readonly columns?: number;
}

/** Returns a terminal that also wraps stdout for files and pipes, at 80 columns. */
export function wrapping(terminal: Terminal): Terminal {
  if (Number.isFinite(terminal.columns)) return terminal;
  return { ...terminal, columns: COLUMNS, out: (line) => terminal.out(fitLines(line, COLUMNS)) };
}

/** Why output was lost, if it was. */
let lost: Error | null = null;

/** Whether something that was printed could not be written; the exit code tells that then. */
export function outputLost(): boolean {
  return lost !== null;
}

function lose(error: Error): void {
  process.exitCode = ExitCode.Usage;
  lost ??= error;
}

/** Holds the number of texts printed; see {@link countLinesIn}. */
let printed = new Int32Array(1);

/** Counts what is printed in the first of `cells` from now on, where another thread can see whether anything is. */
export function countLinesIn(cells: Int32Array): void {
  printed = cells as Int32Array<ArrayBuffer>;
}

/** The streams are those of the process, unless a test has others. */
export function createTerminal({
  stdout,
  stderr,
}: Pick<NodeJS.Process, 'stdout' | 'stderr'> = process): Terminal {
  const err = survivingWriter(stderr, lose);
  const out = survivingWriter(stdout, (error) => {
    lose(error);
    err(`raft-sim: cannot write the output: ${error.message}\n`);
  });
  return {
    out: (line) => out(`${fitLines(line, columnsOf(stdout))}\n`),
    data: (text) => out(`${text}\n`),
    err: (line) => err(`${fitLines(line, columnsOf(stderr))}\n`),
    style: (style, text) => styleText(style, text, { stream: stdout }),
    styleErr: (style, text) => styleText(style, text, { stream: stderr }),
    columns: columnsOf(stdout),
  };
}

/** How many characters fit into a line there; Infinity where nobody looks, or the terminal does not know and says 0. */
export function columnsOf({
  isTTY,
  columns,
}: Pick<NodeJS.WriteStream, 'isTTY' | 'columns'>): number {
  return isTTY && columns > 0 ? columns : Infinity;
}

/** A reader that has gone (`raft-sim ... | head`) ends the printing, not the run: its exit code still tells the verdict. */
function survivingWriter(
  stream: NodeJS.WriteStream,
  onLost: (error: Error) => void,
): (text: string) => void {
  let gone = false;
  stream.on('error', (error: NodeJS.ErrnoException) => {
    gone = true;
    // A reader that went away has seen enough; a full disk is an error, but no verdict on any property.
    if (error.code !== 'EPIPE') onLost(error);
  });
  return (text) => {
    printed[0]!++;
    if (!gone) stream.write(stream.isTTY ? harmless(text) : text);
  };
}

/** What {@link Terminal.style} puts around a text, and what lays it out. */
// oxlint-disable-next-line no-control-regex -- these are the ones to let through
const OURS = /(\u{1b}\[(?:1|2|22|31|32|33|36|39)m|[\n\t])/u;

/** The text without anything that a terminal would obey but our own styles: exports hold what peers and clients say. */
function harmless(text: string): string {
  return text
    .split(OURS)
    .map((part, i) => (i % 2 === 1 ? part : printable(part)))
    .join('');
}

/** Breaks lines for people at the width of their terminal. Files and pipes get lines as they are. */

/** Some names leave a single space before the text. */
const LABELLED = /^ {2}[A-Z][A-Za-z ]{9} (?=\S)/;

/** A last column narrower than this is hard to read. */
const NARROWEST = 30;

/**
 * `text` with all lines broken between words to fit into `width` columns; what does not fit goes on below the last column.
 * Words are never broken: paths and numbers can be copied. For the same reason commands to copy stay whole.
 */
export function fitLines(text: string, width: number): string {
  return text
    .split('\n')
    .flatMap((line) => {
      const plain = stripVTControlCharacters(line);
      const fits = plain.length <= width || plain.includes(invocation());
      return fits ? line : broken(line, indentBelow(plain, width), width);
    })
    .join('\n');
}

function broken(line: string, indent: number, width: number): string[] {
  const lines = [''];
  let used = 0;
  for (const word of line.split(/(?<= )(?=[^ ])/)) {
    const shown = stripVTControlCharacters(word);
    if (used + shown.trimEnd().length > width && used > indent) {
      lines.push(' '.repeat(indent));
      used = indent;
    }
    lines[lines.length - 1] += word;
    used += shown.length;
  }
  return lines.map((each) => each.trimEnd());
}

/** Where the last column begins that leaves enough room; without columns, a little further in than the line. */
function indentBelow(line: string, width: number): number {
  if (LABELLED.test(line)) return label('').length;
  const columns = [...line.matchAll(/\S {2,}(?=\S)/g)].map(
    ({ 0: gap, index }) => index + gap.length,
  );
  const fitting = columns.filter((start) => width - start >= NARROWEST);
  return fitting.at(-1) ?? Math.min(line.search(/\S|$/) + 2, Math.max(2, width - NARROWEST));
}
