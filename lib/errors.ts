/**
 * User-facing errors, and helpers that build their messages. Values from files or the command line
 * are truncated and escaped before they enter a message.
 */
import { closestMatch } from 'leven';

/**
 * The category of a {@link RaftSimError}. Codes are stable, so programs can rely on them. The manual's
 * page of error codes is generated from the comments below.
 */
export type ErrorCode =
  /** An option, an argument or a declaration is wrong, or the environment lacks something. */
  | 'E_USAGE'
  /** A file or directory is missing or cannot be read. */
  | 'E_FILE'
  /** A file is not text, for example because it is compressed. */
  | 'E_ENCODING'
  /** A file or a history is empty. */
  | 'E_EMPTY'
  /** An input exceeds a limit on its size. */
  | 'E_TOO_LARGE'
  /** Values are nested too deeply. */
  | 'E_TOO_DEEP'
  /** A file ends in the middle of a value. */
  | 'E_TRUNCATED'
  /** A file does not parse, or code does not compile or load. */
  | 'E_SYNTAX'
  /** A field is repeated, or has a forbidden name. */
  | 'E_KEY'
  /** A file is not of the kind that the command reads. */
  | 'E_FORMAT'
  /** A later release wrote the file. Upgrade raft-sim. */
  | 'E_FORMAT_TOO_NEW'
  /** A field is unknown, missing or invalid, or a module uses an unsupported feature. */
  | 'E_SCHEMA'
  /** No scenario has this name. See `raft-sim list`. */
  | 'E_UNKNOWN_SCENARIO'
  /** A stored result belongs to another peer, campaign or version of the engine. */
  | 'E_OTHER_ENGINE'
  /** A run, or the code under test, differs from what a file recorded. */
  | 'E_DIVERGED'
  /** Two runs of one schedule differed. Look for real time, randomness or shared state. */
  | 'E_NONDETERMINISM'
  /** A decision or a scripted step cannot happen in this run. */
  | 'E_INAPPLICABLE'
  /** A failure depends on exact durations, so it cannot be shrunk. Replay the original. */
  | 'E_TIMING'
  /** The peer broke its interface outside a step, for example by throwing from a promise. */
  | 'E_PEER_CONTRACT'
  /** A custom invariant threw, or returned an undeclared code. */
  | 'E_INVARIANT'
  /** A run hung, ran out of memory or was interrupted. For a slow peer, raise `--patience`. */
  | 'E_WORKER_LIMIT'
  /** A file cannot be written. */
  | 'E_WRITE';

export interface ErrorDetails {
  /** The input that is wrong, such as a file name or an option. */
  readonly source: string;
  /** The location within `source`, such as `faults[3].node`; empty for the whole input. */
  readonly path?: string;
  readonly found: string;
  readonly expected: string;
  /** A sentence that replaces `SOURCE: found X, expected Y` as the message. */
  readonly message?: string;
  /** Advice on how to fix the problem. */
  readonly hint?: string;
  /** The underlying error, for debugging. */
  readonly cause?: unknown;
}

/**
 * An error in the user's input or environment, such as `failures/x.json: at faults[3].node: found
 * 9, expected an integer from 1 to 5`.
 */
export class RaftSimError extends Error {
  override readonly name = 'RaftSimError';
  readonly code: ErrorCode;
  readonly source: string;
  readonly path: string;
  readonly found: string;
  readonly expected: string;
  readonly hint: string;

  constructor(code: ErrorCode, details: ErrorDetails) {
    const { source, path = '', found, expected, hint = '' } = details;
    const place = path === '' ? source : `${source}: at ${path}`;
    super(
      printable(details.message ?? `${place}: found ${found}, expected ${expected}`, 2_000),
      'cause' in details ? { cause: details.cause } : {},
    );
    this.code = code;
    this.source = source;
    this.path = path;
    this.found = found;
    this.expected = expected;
    this.hint = printable(hint, 2_000);
  }
}

/** Returns the result of `work`, or the RaftSimError that it throws. */
export function resultOrError<T>(work: () => T): T | RaftSimError {
  try {
    return work();
  } catch (error) {
    if (error instanceof RaftSimError) return error;
    throw error;
  }
}

/** Returns the result of `work`, or `fallback` if that throws a RaftSimError. */
export function resultOr<T, F>(fallback: F, work: () => T): T | F {
  const result = resultOrError(work);
  return result instanceof RaftSimError ? fallback : result;
}

/** Returns the result of `work`, or `fallback` if that throws anything, as the user's code and values may. */
export function safely<T, F>(fallback: F, work: () => T): T | F {
  try {
    return work();
  } catch {
    return fallback;
  }
}

/** A usage error that names its own place in the user's code, whichever module was loading. */
export class SetUpError extends RaftSimError {
  constructor(details: ErrorDetails) {
    super('E_USAGE', details);
  }
}

/**
 * Makes text safe to print on one line. Control characters (terminal escapes, line breaks),
 * invisible marks and lone surrogates become `\u{..}`. Text beyond `limit` characters is cut.
 */
export function printable(text: string, limit = Infinity): string {
  const cut = text.length > limit ? `${text.slice(0, limit)}...` : text;
  // The common case costs one pass.
  if (!UNSAFE.test(cut)) return cut;
  return cut.replace(UNSAFE_ALL, (unit) => `\\u{${unit.codePointAt(0)!.toString(16)}}`);
}

/** Like {@link printable}, but keeps line breaks. */
export function printableLines(text: string): string {
  return text
    .split('\n')
    .map((line) => printable(line))
    .join('\n');
}

/** Like `JSON.stringify`, but also escapes the characters that {@link printable} escapes. */
export function jsonText(value: unknown, indent = 0): string {
  const text = JSON.stringify(value, null, indent);
  if (!UNSAFE.test(text)) return text;
  return text.replace(UNSAFE_ALL, (unit) =>
    // A raw newline is indentation, because JSON.stringify escapes those inside strings.
    unit === '\n' ? unit : Array.from({ length: unit.length }, (_, i) => escaped(unit, i)).join(''),
  );
}

function escaped(text: string, at: number): string {
  return `\\u${text.charCodeAt(at).toString(16).padStart(4, '0')}`;
}

// C0, DEL and C1 controls; soft hyphen, zero-width and direction marks, fillers, line and paragraph
// separators, BOM and tags; lone surrogates.
const UNSAFE_CLASS =
  '[\\u{0}-\\u{1f}\\u{7f}-\\u{9f}\\u{ad}\\u{61c}\\u{115f}\\u{1160}\\u{17b4}\\u{17b5}\\u{180e}\\u{200b}-\\u{200f}\\u{2028}-\\u{202e}\\u{2060}-\\u{206f}\\u{3164}\\u{feff}\\u{ffa0}\\u{fff9}-\\u{fffb}\\u{d800}-\\u{dfff}\\u{e0000}-\\u{e007f}]';
const UNSAFE = new RegExp(UNSAFE_CLASS, 'u');
const UNSAFE_ALL = new RegExp(UNSAFE_CLASS, 'gu');

/** Describes a value briefly: `9`, `"n1"`, `a list of 3`, `an object`, `nothing`. Never throws. */
export function describeValue(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (value === null) return 'null';
  if (isList(value)) return `a list of ${value.length}`;
  if (typeof value === 'string') return printable(JSON.stringify(value), 80);
  if (typeof value === 'number') return Object.is(value, -0) ? '-0' : String(value);
  if (typeof value === 'boolean') return String(value);
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

/** Like `Array.isArray`, but does not throw on a revoked proxy. */
function isList(value: unknown): value is readonly unknown[] {
  return safely(false, () => Array.isArray(value));
}

/** Returns the candidate closest to `word`, if it is close enough for `word` to be a typo. */
export function closest(word: string, candidates: readonly string[]): string | undefined {
  return closestMatch(word.slice(0, 100), candidates, {
    maxDistance: Math.max(2, Math.floor(word.length / 3)),
  });
}

/** Returns a hint such as `Did you mean 'chaos'?`, or `otherwise` if no candidate is close. */
export function didYouMean(word: string, candidates: readonly string[], otherwise = ''): string {
  const guess = closest(word, candidates);
  return guess === undefined ? otherwise : `Did you mean '${guess}'?`;
}

/** Returns a system error's code, such as `EACCES`, or the name of any other error. */
export function systemErrorCode(error: unknown): string {
  if (typeof error !== 'object' || error === null) return 'an unknown error';
  if ('code' in error && typeof error.code === 'string') return error.code;
  return error instanceof Error ? error.name : 'an unknown error';
}

/**
 * Returns the text of an error as a report prints it. The identities of stored failures contain the advice of
 * a realm's `process.exit`, although throwing fails in the same way as exiting.
 */
export function withoutExitAdvice(error: string): string {
  return error.replace('; to end this server, throw an error', '');
}

/** Returns any thrown value if it is an instance of `type`. Even `instanceof` can throw on a proxy. */
export function asInstance<T>(
  error: unknown,
  type: abstract new (...args: never[]) => T,
): T | null {
  return safely(null, () => (error instanceof type ? error : null));
}
