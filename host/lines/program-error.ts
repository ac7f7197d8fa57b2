/** The errors of a program that gives no valid reply. */
import { portableText } from '../../lib/portable-paths.ts';
import { PlacedError } from '../../lib/source-locations.ts';
import { findCrash, goSource, splitLines } from './crash-report.ts';
import type { Reply } from './reply.ts';
import type { ShapeError } from './shape.ts';

/** Limits on how much of a line and of stderr a report includes. */
const MAX_CHARACTERS = 200;
const MAX_REASON = 500;
const FIRST_LINES = 3;
const LAST_LINES = 5;

/** A missing or invalid reply. The simulator treats it like an exception of a JavaScript peer. */
export class ProgramError extends PlacedError {
  override readonly name = 'ProgramError';

  /**
   * `line` is the input that the program failed to answer, `stderr` its error output, and `source`
   * the location in its code, if known.
   */
  constructor(message: string, line: string, stderr: string, source = '') {
    const lines = excerpt(splitLines(stderr)).map((each) => truncate(portableText(each)));
    const output = lines.length === 0 ? '' : `; stderr: ${lines.join(' | ')}`;
    super(message, `${source === '' ? '' : `${source}, on `}the line ${truncate(line)}${output}`);
  }
}

/** The error of a program that ended instead of answering. `how` is the start of the message. */
export function crashError(how: string, line: string, stderr: string): ProgramError {
  const { words, source } = lastWords(stderr);
  return new ProgramError(how + words, line, stderr, source);
}

/** Returns the end of a message that quotes the reason for a crash, and its source line or ''. */
export function lastWords(stderr: string): { readonly words: string; readonly source: string } {
  const lines = splitLines(stderr);
  const crash = findCrash(lines);
  const reason = crash?.reason ?? lines.at(-1);
  const words = reason === undefined ? '' : `; its last words: ${truncate(reason, MAX_REASON)}`;
  return { words, source: crash?.source ?? '' };
}

/** The error of a reply that reports a panic. */
export function panicError(reply: Reply, line: string, stderr: string): Error {
  const { panic, effects = [], sources } = reply;
  const { reason, stack = '', at = goSource(splitLines(stack)) } = panic!;
  const logged = effects.flatMap((effect) => (effect.type === 'log' ? [effect.text] : []));
  const output = [stderr, ...logged, stack].join('\n');
  const message = `panicked: ${truncate(reason, MAX_REASON)}`;
  const error = new ProgramError(message, line, output, at);
  // A program that names the line and prints nothing is reported like a JavaScript peer.
  const isPlaced = panic!.at !== undefined && stack === '' && stderr === '';
  return Object.assign(error, { sources }, isPlaced && { place: at });
}

/** The error of a reply that is JSON of the wrong shape. */
export function shapeError(
  { path, found, wanted }: ShapeError,
  reply: string,
  line: string,
  stderr: string,
): ProgramError {
  const field = truncate(path === '' ? 'the whole' : path);
  const message = `answered with ${field}: found ${found}, expected ${wanted}`;
  return new ProgramError(message, line, stderr, `the reply ${truncate(reply, MAX_REASON)}`);
}

/** The first lines of the crash report, or of all output if there is none, and the last lines. */
function excerpt(lines: readonly string[]): readonly string[] {
  const start = findCrash(lines)?.start ?? 0;
  const shown = lines.slice(Math.min(start, Math.max(0, lines.length - LAST_LINES)));
  if (shown.length <= FIRST_LINES + LAST_LINES) return shown;
  return [...shown.slice(0, FIRST_LINES), '...', ...shown.slice(-LAST_LINES)];
}

export function truncate(text: string, limit = MAX_CHARACTERS): string {
  return text.length > limit ? `${text.slice(0, limit)}...` : text;
}
