/** Source locations for error reports, where the stack trace does not show the user's code. */

type OriginOf = (line: number, column: number, isExact: boolean) => string | null;

const scripts = new Map<string, OriginOf>();

/**
 * Registers a source map for the script that stack traces call `path`. The function returns the
 * original location of a line and column, or null.
 */
export function registerSourceMap(path: string, map: OriginOf): void {
  scripts.set(path, map);
}

/**
 * Maps `path:line:column` to its original location. Unmapped locations are returned unchanged. A line that a compiler
 * has added, such as one of its helpers, may get the location before it, unless the result must be exact.
 */
export function originalLocation(place: string, isExact = false): string {
  const [, path = '', line, column] = /^(.*):([0-9]+):([0-9]+)$/.exec(place) ?? [];
  return scripts.get(path)?.(Number(line), Number(column), isExact) ?? place;
}

/**
 * Converts a `file:` URL or an entry of a source map's `sources`, which is a URL too, to a path. A
 * relative URL gives a relative path.
 */
export function decodeSource(url: string): string {
  let path = url.replace(/^file:\/\/(?=[^/])/, '//').replace(/^file:\/\//, '');
  try {
    path = decodeURIComponent(path);
  } catch {
    // Some compilers write plain paths, in which `%` is an ordinary character.
  }
  return /^\/[A-Za-z]:\//.test(path) ? path.slice(1).replaceAll('/', '\\') : path;
}

/**
 * `at PLACE` or `at NAME (PLACE)`. A path may contain spaces and parentheses, so the place begins
 * at the first root. The place of evaluated code is no file's.
 */
const FRAME =
  /^ +at (?!.*\(eval at )(?:async )?(?:.*? \()??((?:file:\/\/|\/|[A-Za-z]:\\).*:[0-9]+:[0-9]+)\)?$/gm;

/** The `path:line:column` of each frame that has a file. */
export function framesOf(stack: string): string[] {
  return Array.from(stack.matchAll(FRAME), ([, place = '']) =>
    place.startsWith('file://') ? decodeSource(place) : place,
  );
}

let knownFolder: string | undefined;

/**
 * The library's root, with a final slash. It comes from this file's own stack frame, which also works under
 * source maps. A stack trace costs as much as a short run, so it is taken only once.
 */
export function libraryFolder(): string | undefined {
  return (knownFolder ??= framesOf(new Error('here').stack ?? '')
    .map((frame) => /^(.*)(?:lib[/\\]source-locations\.|dist[/\\]chunks[/\\])/.exec(frame)?.[1])
    .find((each) => each !== undefined));
}

/** Whether an entry of a source map names a source. A bundler maps the wrapper of an empty module to none. */
export function hasSource<T extends object>(
  entry: T,
): entry is Extract<T, { readonly originalSource: string }> {
  return 'originalSource' in entry && entry.originalSource !== undefined;
}

/** How a server gave its service something wrong: at the wrong index, also after an older snapshot, or other content. */
export type Misapplication = 'index' | 'after-older-snapshot' | 'content';

/** An error that carries its own source location, for code that is not JavaScript. */
export class PlacedError extends Error {
  override readonly name: string = 'PlacedError';
  /** The location that reports print after `at`, in place of the stack's. */
  readonly place: string;
  /** Set if the error is in what the server applied. */
  readonly misapplied?: Misapplication;
  /** @internal Whether an application has failed after a short read of its snapshot. */
  followsShortRead?: boolean;

  constructor(message: string, place: string) {
    super(message);
    this.place = place;
  }
}

/** An error of a host that has more to say than may enter the identity of its failure. */
export class AdvisedError extends Error {
  /** A clause that the violation's message ends with. */
  readonly advice: string | undefined;

  constructor(message: string, advice: string | undefined) {
    super(message);
    this.advice = advice;
  }
}
