/** Reads Go's stack traces, and describes them by the lines of the user's files. */
import type { SourceNote } from '../../contract/index.ts';
import { findCrash, splitLines } from '../lines/crash-report.ts';
import { PlacedError } from '../../lib/source-locations.ts';

/** What reports call the user's files, by their paths in stack traces. */
export type FileNames = Readonly<Record<string, string>>;

/** How the names of an adapter's files begin. */
export const ADAPTER = 'adapter/';

/** A panic, a fatal error or a call of `os.Exit`. */
export class GoCrash extends PlacedError {
  override readonly name: string;
  /** The user's frames, innermost first. */
  readonly frames: readonly Frame[];
  /** The same for reports, if the guest is traced. */
  sources: readonly SourceNote[] | undefined;

  constructor(name: string, message: string, frames: readonly Frame[] = []) {
    super(message, describeFrames(frames));
    this.frames = frames;
    this.name = name;
    // Without a place, reports would otherwise show a line of the host.
    this.stack = `${name}: ${message}`;
  }
}

interface Frame {
  /** Such as `(*Raft).ticker`. */
  readonly function: string;
  /** Such as `raft.go:120`. */
  readonly place: string;
  /** The file's path in stack traces. */
  readonly path: string;
  readonly line: number;
}

/** `(*Raft).run`, for `github.com/hashicorp/raft.(*Raft).run`. */
export function withoutPackage(symbol: string): string {
  return symbol.replace(/^(?:[^([]*\/)?[^./]+\./, '');
}

/** Returns the user's frames in the trace of one goroutine, innermost first. */
function ownFrames(lines: readonly string[], names: FileNames): readonly Frame[] {
  return lines.flatMap((line, i): Frame[] => {
    const [, path = '', number] = /^(.+\.go):(\d+)/.exec(line) ?? [];
    const call = lines[i - 1] ?? '';
    if (!Object.hasOwn(names, path) || call.startsWith('created by ')) return [];
    const name = withoutPackage(call).replace(/\([^()]*\)$/, '');
    return [{ function: name, place: `${names[path]}:${number}`, path, line: Number(number) }];
  });
}

function goroutinesIn(lines: readonly string[]): readonly (readonly string[])[] {
  const starts = lines.flatMap((line, i) => (/^goroutine \d+ .*\]:$/.test(line) ? [i] : []));
  return starts.map((start, i) => lines.slice(start, starts[i + 1]));
}

/** The innermost callers that a description names. */
const MAX_FRAMES = 4;

function describeFrames(frames: readonly Frame[]): string {
  const shown = frames.slice(0, MAX_FRAMES);
  return shown.map((frame) => `${frame.place} in ${frame.function}`).join(', called from ');
}

/** Explains why a guest stopped, from what it has printed and from the engine's error. */
export function toGoCrash(printed: string, error: unknown, names: FileNames): GoCrash {
  // A print without a final newline runs into the report.
  const lines = splitLines(printed.replace(/(?<!^|\n)(?=(?:panic|fatal error): )/, '\n'));
  const crash = findCrash(lines);
  if (crash === null) return engineCrash(error, names);
  const [name = '', ...rest] = crash.reason.split(': ');
  const trace = goroutinesIn(lines.slice(crash.start))[0] ?? [];
  // The frames above a panic belong to a deferred function.
  const frames = ownFrames(
    trace.slice(trace.findLastIndex((line) => line.startsWith('panic(')) + 1),
    names,
  );
  const isExit = crash.reason.endsWith('os.Exit was called') && crash.start > 0;
  const said = isExit ? ` after printing "${lines[crash.start - 1]}"` : '';
  return new GoCrash(name, `${rest.join(': ')}${said}`, frames);
}

/** Deep recursion overflows the engine's stack before Go's own. */
function engineCrash(error: unknown, names: FileNames): GoCrash {
  if (!(error instanceof RangeError)) return new GoCrash('fatal error', String(error));
  // The module's function names have underscores in place of most punctuation.
  const packages = Object.keys(names).map((path) =>
    path.replaceAll(/@[^/]*|\/[^/]*$/g, '').replaceAll(/\W/g, '.'),
  );
  const own = new RegExp(`\\b(?:${[...new Set(packages)].join('|')})\\.(\\S+)`);
  const name = own.exec(error.stack ?? '')?.[1];
  const where = name === undefined ? '' : ` in ${name.replace(/^__(\w+)_\./, '(*$1).')}`;
  return new GoCrash('fatal error', `stack overflow${where}`);
}

/**
 * Orders goroutines by how likely they are to hold the lock that others wait for. One that takes a
 * lock twice is usually the deepest in its calls.
 */
function suspicion(state: string, depth: number): number {
  if (state === 'a busy loop' || state === 'chan send') return 1000;
  if (state.includes('Mutex')) return depth > 1 ? 100 + depth : 10;
  return /^sleep|Cond/.test(state) ? 0 : 20 + depth;
}

/** Groups the goroutines of a dump by where they wait: `2 goroutines in sync.Mutex.Lock at ...`. */
export function describeWaits(dump: string, names: FileNames): readonly string[] {
  const groups = new Map<string, { count: number; readonly rank: number }>();
  for (const trace of goroutinesIn(splitLines(dump))) {
    const all = ownFrames(trace, names);
    if (all.length === 0) continue;
    // An adapter's frames matter only if the library has none.
    const ofLibrary = all.filter(({ place }) => !place.startsWith(ADAPTER));
    const frames = ofLibrary.length > 0 ? ofLibrary : all;
    const inside = (name: string): boolean =>
      trace.some((line) => /\/(?:host|sim)\./.test(line) && line.includes(`.${name}`));
    let state = /\[([^,\]]+)/.exec(trace[0]!)?.[1] ?? '';
    if (inside('(*ClientEnd).Call(') || inside('(*Pending).Wait(')) state = 'Call';
    else if (inside('write(')) state = 'a write';
    else if (inside('checkLoop(')) state = 'a busy loop';
    const text = `in ${state} at ${describeFrames(frames)}`;
    const group = groups.get(text) ?? { count: 0, rank: -suspicion(state, frames.length) };
    group.count++;
    groups.set(text, group);
  }
  return [...groups]
    .toSorted(([a, first], [b, second]) => first.rank - second.rank || (a < b ? -1 : 1))
    .map(([text, { count }]) => `${count} goroutine${count === 1 ? '' : 's'} ${text}`);
}
