/** Reads the stacks that Go's runtime and its race detector print. */

export interface GoFrame {
  /** The full name of the function, such as `6.5840/raft.(*Raft).ticker`. */
  readonly function: string;
  /** A file and a line, such as `/src/raft.go:120`. */
  readonly place: string;
}

/** Splits the lines of a dump into those of each goroutine, which begin with its heading. */
export function goroutinesIn(lines: readonly string[]): readonly (readonly string[])[] {
  const starts = lines.flatMap((line, i) => (/^goroutine \d+ .*\]:$/.test(line) ? [i] : []));
  return starts.map((start, i) => lines.slice(start, starts[i + 1]));
}

/** Returns the frames of one stack, innermost first. With `withCreator`, its go statement comes last. */
export function printedFrames(lines: readonly string[], withCreator = false): readonly GoFrame[] {
  return lines.flatMap((line, i) => {
    const place = /^(.+\.\w+:\d+)(?: \+0x\w+)?(?: fp=.*)?$/.exec(line.trim())?.[1];
    const name = lines[i - 1]?.trim().replace(/\([^()]*\)$/, '') ?? '';
    if (place === undefined || (!withCreator && name.startsWith('created by '))) return [];
    return [{ function: name, place }];
  });
}

/** Drops the frames above a panic, which belong to a deferred function. */
export function belowPanic(frames: readonly GoFrame[]): readonly GoFrame[] {
  return frames.slice(frames.findLastIndex((frame) => frame.function === 'panic') + 1);
}

/** Returns `(*Raft).run` for `github.com/hashicorp/raft.(*Raft).run`. */
export function withoutPackage(symbol: string): string {
  return symbol.replace(/^(?:[^([]*\/)?[^./]+\./, '');
}

/** A frame with short names, such as `(*Raft).ticker` and `raft.go:120`. */
export interface NamedFrame extends GoFrame {
  /** The file's path in stack traces. */
  readonly path: string;
  readonly line: number;
}

/** Keeps the frames of the files that `names` lists by their paths, and calls them by those names. */
export function namedFrames(
  frames: readonly GoFrame[],
  names: Readonly<Record<string, string>>,
): readonly NamedFrame[] {
  return frames.flatMap((frame) => {
    const [, path = '', line] = /^(.*):(\d+)$/.exec(frame.place) ?? [];
    if (!Object.hasOwn(names, path)) return [];
    const place = `${names[path]}:${line}`;
    return [{ function: withoutPackage(frame.function), place, path, line: Number(line) }];
  });
}

/** The innermost callers that a description names. */
const MAX_FRAMES = 4;

export function describeFrames(frames: readonly GoFrame[]): string {
  const shown = frames.slice(0, MAX_FRAMES);
  return shown.map((frame) => `${frame.place} in ${frame.function}`).join(', called from ');
}
