/**
 * The output streams of the command line, with colours, line wrapping and tolerance of a closed
 * pipe. Lines are wrapped at the width of a terminal. Files and pipes get them whole, unless
 * the caller uses {@link wrapping}.
 */
import { styleText, stripVTControlCharacters } from 'node:util';
import { printable } from '../../lib/errors.ts';
import { COLUMNS } from '../../lib/wrap.ts';
import { ExitCode } from './exit-codes.ts';
import { invocation, label } from './format.ts';
import { withoutLogCommands } from './log-commands.ts';

export type Style = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan';

export interface Terminal {
  /** Prints a line of a report or trace to stdout. On a terminal, it is wrapped between words. */
  out(line: string): void;
  /** Prints machine-readable text to stdout, unchanged. */
  data(text: string): void;
  /** Prints a line of progress or an error to stderr. */
  err(line: string): void;
  /** Styles text for stdout. It is unchanged if stdout has no colours (pipes, NO_COLOR). */
  style(style: Style, text: string): string;
  /** Styles text for stderr. */
  styleErr(style: Style, text: string): string;
  /** The width of stdout. Absent or Infinity if it is not a terminal. */
  readonly columns?: number;
}

/** Returns a terminal that also wraps stdout for files and pipes, by default at 80 columns. */
export function wrapping(terminal: Terminal, columns = COLUMNS): Terminal {
  if (Number.isFinite(terminal.columns)) return terminal;
  return { ...terminal, columns, out: (line) => terminal.out(fitLines(line, columns)) };
}

/**
 * Returns a terminal that escapes the control characters in its lines, so that no command has to remember which
 * text is the user's. A stream without colours gets no escape sequence at all.
 */
export function escaping(terminal: Terminal): Terminal {
  return {
    ...terminal,
    out: (line) => terminal.out(escapeControls(line, terminal.style('red', '.') !== '.')),
    err: (line) => terminal.err(escapeControls(line, terminal.styleErr('red', '.') !== '.')),
  };
}

/** The first write error. */
let lost: Error | null = null;

/** Whether some output could not be written. The exit code must then report that. */
export function outputLost(): boolean {
  return lost !== null;
}

function lose(error: Error): void {
  process.exitCode = ExitCode.Usage;
  lost ??= error;
}

/** The number of writes so far. See {@link countLinesIn}. */
let printed = new Int32Array(1);

/** Counts further writes in `cells[0]`, so that another thread can see that there is output. */
export function countLinesIn(cells: Int32Array): void {
  printed = cells as Int32Array<ArrayBuffer>;
}

/** Creates a terminal on the process's streams. Tests pass their own. */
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
    out: (line) => out(`${withoutLogCommands(fitLines(line, streamWidth(stdout)))}\n`),
    data: (text) => out(`${text}\n`),
    err: (line) => err(`${withoutLogCommands(fitLines(line, streamWidth(stderr)))}\n`),
    style: (style, text) => styleText(style, text, { stream: stdout }),
    styleErr: (style, text) => styleText(style, text, { stream: stderr }),
    columns: streamWidth(stdout),
  };
}

/** The width of a stream. Infinity for files, pipes and terminals that report a width of 0. */
export function streamWidth({
  isTTY,
  columns,
}: Pick<NodeJS.WriteStream, 'isTTY' | 'columns'>): number {
  return isTTY && columns > 0 ? columns : Infinity;
}

/**
 * Returns a writer that survives a closed pipe (`raft-sim ... | head`). Printing stops, but the run
 * continues, so the exit code still gives the verdict.
 */
function survivingWriter(
  stream: NodeJS.WriteStream,
  onLost: (error: Error) => void,
): (text: string) => void {
  let gone = false;
  stream.on('error', (error: NodeJS.ErrnoException) => {
    gone = true;
    // A closed pipe is normal. A full disk is an error, but must not look like a violation.
    if (error.code !== 'EPIPE') onLost(error);
  });
  return (text) => {
    printed[0]!++;
    if (!gone) stream.write(stream.isTTY ? escapeControls(text, true) : text);
  };
}

/** The escape sequences of {@link Terminal.style}, and newlines and tabs. */
// oxlint-disable-next-line no-control-regex -- these are the ones to let through
const ALLOWED_CONTROLS = /(\u{1b}\[(?:1|2|22|31|32|33|36|39)m|[\n\t])/u;

/**
 * Escapes all control characters except newlines, tabs and, if it `hasStyles`, our own styles. Exports contain
 * arbitrary text from peers and clients.
 */
export function escapeControls(text: string, hasStyles = false): string {
  return text
    .split(hasStyles ? ALLOWED_CONTROLS : /([\n\t])/)
    .map((part, i) => (i % 2 === 1 ? part : printable(part)))
    .join('');
}

/** Matches a report row. The longest labels leave only one space before the text. */
const LABELLED = /^ {2}[A-Z][A-Za-z ]{9} (?=\S)/;

/** A last column narrower than this is hard to read. */
const NARROWEST = 30;

/**
 * Wraps each line of `text` between words to fit `width`, continuing under its last column. Words
 * and lines that contain a command are never broken, so that they can be copied.
 */
export function fitLines(text: string, width: number): string {
  return text
    .split('\n')
    .flatMap((line) => {
      const plain = stripVTControlCharacters(line);
      const fits = plain.length <= width || plain.includes(`${invocation()} `);
      return fits ? line : wrapLine(line, indentBelow(plain, width), width);
    })
    .join('\n');
}

function wrapLine(line: string, indent: number, width: number): string[] {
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

/**
 * The indent of continuation lines: the start of the last column that is wide enough, or else two
 * more than the line's own indent.
 */
function indentBelow(line: string, width: number): number {
  if (LABELLED.test(line)) return label('').length;
  const columns = [...line.matchAll(/\S {2,}(?=\S)/g)].map(
    ({ 0: gap, index }) => index + gap.length,
  );
  const fitting = columns.filter((start) => width - start >= NARROWEST);
  return fitting.at(-1) ?? Math.min(line.search(/\S|$/) + 2, Math.max(2, width - NARROWEST));
}
