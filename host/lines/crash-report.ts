/** Finds the reason and the source line in what a runtime prints when a program crashes. */
import { belowPanic, goroutinesIn, printedFrames } from '../../lib/node/go-stacks.ts';
import { framesOf } from '../../lib/source-locations.ts';

export interface Crash {
  /** The number of the line at which the report starts, from 0. */
  readonly start: number;
  readonly reason: string;
  /** `file:line`, or '' if the report has none. */
  readonly source: string;
}

/** Reads one format. `lines` are trimmed and not empty. Returns null if it does not occur. */
type Format = (lines: readonly string[]) => Crash | null;

const FORMATS: readonly Format[] = [go, rust, java, python, assertion, node];

/** Returns the crash report in a program's error output, or null if there is none. */
export function findCrash(lines: readonly string[]): Crash | null {
  for (const format of FORMATS) {
    const crash = format(lines);
    if (crash !== null) return crash;
  }
  return null;
}

function go(lines: readonly string[]): Crash | null {
  const start = lines.findIndex((line) => /^(?:panic|fatal error):/.test(line));
  if (start < 0) return null;
  return { start, reason: lines[start]!, source: goSource(lines.slice(start)) };
}

/** Functions that raise a panic on behalf of their caller. */
const GO_RELAY = /^(?:runtime[./]|log\.|go\.uber\.org\/zap[./])|\.(?:Panic|Fatal)(?:f|ln|w)?$/;

/** Returns the line that panicked in the first goroutine of a Go stack trace, or ''. */
export function goSource(lines: readonly string[]): string {
  const frames = belowPanic(printedFrames(goroutinesIn(lines)[0] ?? lines, true));
  return frames.find((frame) => !GO_RELAY.test(frame.function))?.place ?? '';
}

function rust(lines: readonly string[]): Crash | null {
  const start = lines.findIndex((line) => /^thread '.*' .*panicked at/.test(line));
  if (start < 0) return null;
  const head = lines[start]!;
  const source = /(\S+:\d+:\d+):?$/.exec(head)?.[1] ?? '';
  // Since Rust 1.73 the reason has its own line. The head may hold a thread ID, which varies.
  const reason = head.endsWith(':') ? `panicked: ${lines[start + 1] ?? ''}` : head;
  return { start, reason, source };
}

function java(lines: readonly string[]): Crash | null {
  const start = lines.findIndex((line) => line.startsWith('Exception in thread '));
  if (start < 0) return null;
  const source = firstMatch(lines.slice(start), /^at (?!java\.|jdk\.|kotlin\.)\S+\((\S+:\d+)\)$/);
  return { start, reason: lines[start]!, source };
}

function python(lines: readonly string[]): Crash | null {
  const start = lines.lastIndexOf('Traceback (most recent call last):');
  if (start < 0) return null;
  const frame = lines.findLastIndex((line) => /^File ".*", line \d+/.test(line));
  if (frame < start) return null;
  const [, file, line] = /^File "(.*)", line (\d+)/.exec(lines[frame]!)!;
  // The frame is followed by its source text, if that is available, and then by the exception.
  const rest = lines.slice(frame + 1);
  const reason = rest.find((each) => /^(?:\w+\.)*[A-Z]\w*(?::|$)/.test(each)) ?? lines.at(-1)!;
  return { start, reason, source: `${file}:${line}` };
}

/** A failed `assert` in glibc, in musl and wasi-libc, and on macOS. */
const ASSERTIONS = [
  /^(?:\S+: )?(?<file>\S+):(?<line>\d+): .*: (?<reason>Assertion `.*' failed)\.$/,
  /^(?<reason>Assertion failed: .*) \((?<file>\S+): \S+: (?<line>\d+)\)$/,
  /^(?<reason>Assertion failed: .*), function \S+, file (?<file>\S+), line (?<line>\d+)\.$/,
];

function assertion(lines: readonly string[]): Crash | null {
  for (const [start, text] of lines.entries()) {
    if (!text.includes('Assertion ')) continue;
    for (const pattern of ASSERTIONS) {
      const { file, line, reason } = pattern.exec(text)?.groups ?? {};
      if (reason !== undefined) return { start, reason, source: `${file}:${line}` };
    }
  }
  return null;
}

function node(lines: readonly string[]): Crash | null {
  if (!/^Node\.js v\d/.test(lines.at(-1) ?? '')) return null;
  const start = lines.findIndex((line) => /^\w*Error\b/.test(line));
  if (start < 0) return null;
  // The properties of the error begin in the line of its last frame.
  const stack = lines.slice(start).map((line) => ` ${line.replace(/ \{$/, '')}`);
  return { start, reason: lines[start]!, source: framesOf(stack.join('\n'))[0] ?? '' };
}

function firstMatch(lines: readonly string[], pattern: RegExp): string {
  for (const line of lines) {
    const found = pattern.exec(line)?.[1];
    if (found !== undefined) return found;
  }
  return '';
}

/** Splits output into trimmed lines, without the empty ones. */
export function splitLines(output: string): readonly string[] {
  return output
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
}
