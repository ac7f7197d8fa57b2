/** Describes the crashes and the waits of a guest by the lines of the user's files. */
import type { SourceNote } from '../../contract/index.ts';
import { withoutLeading } from '../../lib/arrays.ts';
import { findCrash, splitLines } from '../lines/crash-report.ts';
import {
  belowPanic,
  describeFrames,
  goroutinesIn,
  namedFrames,
  printedFrames,
  type NamedFrame,
} from '../../lib/node/go-stacks.ts';
import { PlacedError } from '../../lib/source-locations.ts';
import { withoutMarks } from './short-reads.ts';

/** What reports call the user's files, by their paths in stack traces. */
export type FileNames = Readonly<Record<string, string>>;

/** How the names of an adapter's files begin. */
export const ADAPTER = 'adapter/';

/** A panic, a fatal error or a call of `os.Exit`. */
export class GoCrash extends PlacedError {
  override readonly name: string;
  /** The user's frames, innermost first. */
  readonly frames: readonly NamedFrame[];
  /** The same for reports, if the guest is traced. */
  sources: readonly SourceNote[] | undefined;
  /** What the guest has printed in its last step. */
  output = '';
  /** The lines of that output before Go's own report. */
  printed: readonly string[] = [];

  constructor(name: string, message: string, frames: readonly NamedFrame[] = []) {
    super(message, describeFrames(frames));
    this.frames = frames;
    this.name = name;
    // Without a place, reports would otherwise show a line of the host.
    this.stack = `${name}: ${message}`;
  }
}

/** Explains why a guest stopped, from what it has printed and from the engine's error. */
export function toGoCrash(output: string, error: unknown, names: FileNames): GoCrash {
  // A print without a final newline runs into the report.
  const text = withoutMarks(output).replace(/(?<!^|\n)(?=(?:panic|fatal error): )/, '\n');
  const lines = splitLines(text);
  const printed = lines.slice(0, findCrash(lines)?.start);
  return Object.assign(crashIn(lines, error, names), { output, printed });
}

function crashIn(lines: readonly string[], error: unknown, names: FileNames): GoCrash {
  const crash = findCrash(lines);
  if (crash === null) return engineCrash(error, names);
  const [name = '', ...rest] = crash.reason.split(': ');
  const trace = goroutinesIn(lines.slice(crash.start))[0] ?? [];
  const frames = namedFrames(belowPanic(printedFrames(trace)), names);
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

/**
 * Groups the goroutines of a dump by where they wait: `2 goroutines in sync.Mutex.Lock at ...`. A wait in a
 * function that only locks for its caller belongs to that caller.
 */
export function describeWaits(
  dump: string,
  names: FileNames,
  isHelper: (frame: NamedFrame) => boolean = () => false,
): readonly string[] {
  const groups = new Map<string, { count: number; readonly rank: number }>();
  for (const trace of goroutinesIn(splitLines(dump))) {
    const all = withoutLeading(namedFrames(printedFrames(trace), names), isHelper);
    if (all.length === 0) continue;
    // An adapter's frames matter only if the library has none.
    const ofLibrary = all.filter(({ place }) => !place.startsWith(ADAPTER));
    const frames = ofLibrary.length > 0 ? ofLibrary : all;
    const inside = (name: string): boolean =>
      trace.some((line) => /\/(?:host|sim)\./.test(line) && line.includes(`.${name}`));
    let state = /\[([^,\]]+)/.exec(trace[0]!)?.[1] ?? '';
    if (inside('(*ClientEnd).Call(') || inside('(*Pending).Wait(')) state = 'Call';
    else if (inside('write(')) state = 'a write';
    else if (inside('Point(')) state = 'a pause';
    else if (inside('checkLoop(')) state = 'a busy loop';
    const text = `in ${state} at ${describeFrames(frames)}`;
    groups.getOrInsert(text, { count: 0, rank: -suspicion(state, frames.length) }).count++;
  }
  return [...groups]
    .toSorted(([a, first], [b, second]) => first.rank - second.rank || (a < b ? -1 : 1))
    .map(([text, { count }]) => `${count} goroutine${count === 1 ? '' : 's'} ${text}`);
}
