/** Why a program gave no answer that is one. Whoever runs it learns that by this error, as if a peer in JavaScript had thrown. */
import { PlacedError } from '../../lib/placed-error.ts';
import type { End } from './keeper.ts';

/** What came in the place of an answer. */
export type Instead =
  /** No line: the program ended, or was killed. `half` is what it had written of one. */
  | { readonly kind: 'end'; readonly half: string }
  | { readonly kind: 'more-lines'; readonly next: string }
  | { readonly kind: 'endless-line'; readonly bytes: number }
  | { readonly kind: 'no-json'; readonly text: string }
  /** JSON of another shape. `path`: where in the answer. */
  | {
      readonly kind: 'shape';
      readonly path: string;
      readonly found: string;
      readonly wanted: string;
    };

/** How much of a line, and of its last words, a report shows. */
const MOST_CHARACTERS = 200;
const FIRST_LINES = 3;
const LAST_LINES = 5;

/** How Go, Java and Rust begin a crash report. They print the reason before the stack. */
const CRASH = /^(?:panic:|fatal error:|Exception in thread |thread '.*' .*panicked at)/;

export class ProgramError extends PlacedError {
  override readonly name = 'ProgramError';

  /** `line` is the one that it was to answer, `end` how it ended. */
  constructor(line: string, instead: Instead, end: End) {
    const said = linesOf(end.stderr);
    const stderr = said.length === 0 ? '' : `; stderr: ${excerpt(said).join(' | ')}`;
    const reason = said.find((each) => CRASH.test(each)) ?? said.at(-1);
    super(describe(instead, end, reason), `the line ${short(line)}${stderr}`);
  }
}

function describe(instead: Instead, end: End, lastWords: string | undefined): string {
  switch (instead.kind) {
    case 'end':
      return ended(end, instead.half, lastWords);
    case 'more-lines':
      return `answered one line with several; the second is ${short(instead.next)}`;
    case 'endless-line':
      return `answered with ${instead.bytes} bytes and no end of line`;
    case 'no-json':
      return `answered with a line that is not JSON: ${short(instead.text)}`;
    case 'shape':
      return `answered with ${instead.path}: found ${instead.found}, expected ${instead.wanted}`;
  }
}

function ended({ isLate, code, signal }: End, half: string, lastWords: string | undefined): string {
  const start = half === '' ? '' : `, with half a line written: ${short(half)}`;
  // What it says while it hangs depends on the machine.
  if (isLate) return `did not answer in time and was killed${start}`;
  const how = signal === null ? `exited with code ${code}` : `was ended by ${signal}`;
  const words = lastWords === undefined ? '' : `; its last words: ${lastWords}`;
  return `${how} instead of answering${start}${words}`;
}

/** The first lines of the crash report, or of all output if there is none, and the last lines. */
function excerpt(lines: readonly string[]): readonly string[] {
  const crash = lines.findIndex((line) => CRASH.test(line));
  const shown =
    crash < 0 ? lines : lines.slice(Math.min(crash, Math.max(0, lines.length - LAST_LINES)));
  if (shown.length <= FIRST_LINES + LAST_LINES) return shown;
  return [...shown.slice(0, FIRST_LINES), '...', ...shown.slice(-LAST_LINES)];
}

function linesOf(text: string): readonly string[] {
  return text
    .split('\n')
    .map((line) => short(line.trim()))
    .filter((line) => line !== '');
}

function short(text: string): string {
  return text.length > MOST_CHARACTERS ? `${text.slice(0, MOST_CHARACTERS)}...` : text;
}
