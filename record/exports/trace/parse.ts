/** Reads traces. A file that was cut off is read as far as it goes; one that was changed is refused, with the line. */
import type { z } from 'zod';
import { argumentsOf } from '../../../lib/arguments.ts';
import { describeValue, RaftSimError } from '../../../lib/errors.ts';
import { parseCheckedJson } from '../../../sim/schedule/file/checked-json.ts';
import { fieldOf, schemaError, isRecord } from '../../../sim/schedule/file/errors.ts';
import {
  FORMAT_VERSION,
  parseScheduleFile,
  SCHEDULE_FORMAT,
} from '../../../sim/schedule/file/schedule-file.ts';
import { TraceChecks } from './consistency.ts';
import { endSchema, eventSchema, headerSchema, keyframeSchema, violationSchema } from './schema.ts';
import {
  LineDigest,
  DIGEST_LENGTH,
  TRACE_FORMAT,
  TRACE_VERSION,
  type Trace,
  type TraceEvent,
  type TraceHeader,
  type TraceSend,
} from './trace.ts';

/**
 * Reads the text of a trace. `source` names it in errors, which name the line as well: `run.jsonl: at line 812.sends[0]`.
 *
 * What is missing at the end is no error: `Trace.end` is null then. Throws RaftSimError: E_EMPTY, E_ENCODING, E_TOO_LARGE,
 * E_TOO_DEEP, E_TRUNCATED (not even the header is whole), E_SYNTAX, E_KEY, E_FORMAT, E_FORMAT_TOO_NEW or E_SCHEMA, which
 * is also what a line gives that is not the one that was written. Never throws anything else.
 */
export function parseTrace(text: string, source: string): Trace {
  argumentsOf('parseTrace').text('text', text).text('source', source);
  const lines = linesOf(text, source);
  const [first, ...rest] = lines;
  const digest = new LineDigest();
  const head = checked(first!, digest, source);
  const header = headerOf(head, source);
  const version = fieldOf(head, 'formatVersion');
  const checks = new TraceChecks(header);
  const trace = { keyframes: [] as Trace['keyframes'][number][], events: [] as TraceEvent[] };
  let violation: Trace['violation'] = null;
  let end: Trace['end'] = null;
  for (const line of rest) {
    const value = checked(line, digest, source);
    const place = `line ${line.number}`;
    const fail = (path: string, found: unknown, expected: string): RaftSimError =>
      new RaftSimError('E_SCHEMA', {
        source,
        path: path === '' ? place : `${place}.${path}`,
        found: describeValue(found),
        expected,
      });
    if (end !== null) throw fail('', value, 'nothing behind the end of the run');
    if (fieldOf(value, 'event') !== undefined) {
      const event = eventOf(shaped(eventSchema, migrateEvent(value, version), place, source), fail);
      checks.event(event, fail);
      trace.events.push(event);
    } else if (fieldOf(value, 'key') !== undefined) {
      const { key, servers, h } = shaped(keyframeSchema, value, place, source);
      const keyframe = { position: key, hash: h, servers };
      checks.keyframe(keyframe, fail);
      trace.keyframes.push(keyframe);
    } else if (fieldOf(value, 'violation') !== undefined) {
      const {
        violation: property,
        digest: _,
        ...more
      } = shaped(violationSchema, value, place, source);
      violation = { property, ...more };
      checks.violation(violation, fail);
    } else if (fieldOf(value, 'end') !== undefined) {
      const { end: events, t, verdict, h } = shaped(endSchema, value, place, source);
      end = { events, timeUs: t, verdict, hash: h };
      checks.end(end, violation, fail);
    } else {
      throw fail('', value, 'an event, a key, a violation or the end');
    }
  }
  return { header, ...trace, violation, end };
}

function shaped<T>(schema: z.ZodType<T>, value: unknown, place: string, source: string): T {
  const result = schema.safeParse(value, { jitless: true });
  if (result.success) return result.data;
  const issues = result.error.issues.map((issue) => ({ ...issue, path: [place, ...issue.path] }));
  throw schemaError({ [place]: value }, issues, source);
}

function headerOf(value: unknown, source: string): TraceHeader {
  requireTrace(value, source);
  const { engine, peer, schedule, walk, unwatched, from, sends } = shaped(
    headerSchema,
    value,
    'line 1',
    source,
  );
  // A trace holds what a schedule file holds, and is read with the same care.
  const text = JSON.stringify({
    format: SCHEDULE_FORMAT,
    formatVersion: FORMAT_VERSION,
    engine,
    peer,
    ...schedule,
    expect: null,
  });
  const file = inLine('line 1', source, () => parseScheduleFile(text, source));
  return {
    engine: file.engine,
    peer: file.peer,
    schedule: file.schedule,
    isWalk: walk,
    unwatched: unwatched ?? [],
    from,
    sent: (sends ?? []).map(sendOf),
  };
}

type Failure = (path: string, found: unknown, expected: string) => RaftSimError;

function eventOf(line: z.infer<typeof eventSchema>, fail: Failure): TraceEvent {
  const { event, t, k, at: node, from, m, what, body, note, h } = line;
  const { asides = [], crashes = [], answers = [], effects = [], sends = [], state = [] } = line;
  if ((m === undefined) !== (from === undefined) || (m === undefined) !== (body === undefined)) {
    throw fail('m', m, 'a message with its sender and its body, or none of them');
  }
  return {
    number: event,
    timeUs: t,
    name: k,
    node,
    from: from ?? 0,
    message: m ?? -1,
    what,
    body: body ?? null,
    note: note ?? null,
    asides,
    crashes: crashes.map(([who, writes, torn, cause]) => ({
      node: who,
      writes,
      torn: torn === null ? null : { parts: torn[0], entries: torn[1] },
      cause,
    })),
    answers,
    effects,
    sends: sends.map(sendOf),
    changes: state,
    hash: h,
  };
}

function sendOf([message, from, to, kind, nth, says, fate, body]: NonNullable<
  z.infer<typeof eventSchema>['sends']
>[number]): TraceSend {
  return { message, from, to, kind, nth, says, fate, body };
}

/** The text of a trace as lines: which are whole, and whether each is the one that was written. */

const DIGEST_FIELD = new RegExp(`,"digest":"([0-9a-f]{${DIGEST_LENGTH}})"\\}$`);

interface Line {
  /** From 1. */
  readonly number: number;
  readonly text: string;
}

/** The lines that are whole; what is behind the last line end counts only if it is. */
export function linesOf(text: string, source: string): Line[] {
  const lines = text.split('\n').map((each, i) => ({ number: i + 1, text: each }));
  const last = lines.at(-1)!;
  // A line that was cut off cannot end in a digest.
  if (last.text === '' || !DIGEST_FIELD.test(last.text)) lines.pop();
  if (lines.length > 0) return lines;
  // Says what is wrong with a file that is no trace at all.
  requireTrace(parseCheckedJson(text, source, 'a trace'), source);
  throw new RaftSimError('E_TRUNCATED', {
    source,
    path: 'line 1',
    found: 'the end of the file',
    expected: 'the header of a trace',
  });
}

/** The value of a line that is as it was written. */
export function checked({ number, text }: Line, digest: LineDigest, source: string): unknown {
  const path = `line ${number}`;
  const match = DIGEST_FIELD.exec(text);
  if (match === null && number === 1) {
    requireTrace(parsed(text, path, source), source);
  }
  const body = match === null ? text : `${text.slice(0, match.index)}}`;
  const expected = digest.next(body);
  if (match?.[1] !== expected) {
    throw new RaftSimError('E_SCHEMA', {
      source,
      path: `${path}.digest`,
      found: match === null ? 'nothing' : describeValue(match[1]),
      expected: `"${expected}", the digest of this line and those before it`,
      hint: 'This line was edited, or a line before it was edited, added or removed.',
    });
  }
  return parsed(text, path, source);
}

function parsed(text: string, path: string, source: string): unknown {
  return inLine(path, source, () => parseCheckedJson(text, source, 'a line of a trace'));
}

/** Errors of what is read as a text of its own, with the line in which it stands. */
export function inLine<T>(path: string, source: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    const { code, found, expected, hint } = error;
    // A place within one line is told by its fields.
    const within = error.path.startsWith('line ') ? '' : error.path;
    throw new RaftSimError(code, {
      source,
      path: within === '' ? path : `${path}.${within}`,
      found,
      expected,
      hint,
    });
  }
}

/** Throws RaftSimError E_FORMAT or E_FORMAT_TOO_NEW if `value` is no header of a trace that this reader knows. */
export function requireTrace(value: unknown, source: string): void {
  const format = fieldOf(value, 'format');
  if (format !== TRACE_FORMAT) {
    throw new RaftSimError('E_FORMAT', {
      source,
      path: 'line 1.format',
      found: describeValue(format),
      expected: `"${TRACE_FORMAT}"`,
    });
  }
  const version = fieldOf(value, 'formatVersion');
  if (typeof version === 'number' && version > TRACE_VERSION) {
    throw new RaftSimError('E_FORMAT_TOO_NEW', {
      source,
      path: 'line 1.formatVersion',
      found: String(version),
      expected: `${TRACE_VERSION} or less`,
    });
  }
}

/** Upgrades the lines of older traces. It runs after the digests are checked, on parsed values. */

/**
 * Returns an event line of format `version` in the current format. Version 1 has two forms, which
 * differ only in that the earlier one calls the `requestDropped` effect `proposalDropped`.
 */
export function migrateEvent(line: unknown, version: unknown): unknown {
  if (version !== 1 || !isRecord(line) || !Array.isArray(line['effects'])) return line;
  const effects = line['effects'].map((effect: unknown) =>
    Array.isArray(effect) && effect[0] === 'proposalDropped'
      ? ['requestDropped', ...effect.slice(1)]
      : effect,
  );
  return { ...line, effects };
}
