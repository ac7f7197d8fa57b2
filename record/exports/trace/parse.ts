/**
 * Parses traces. A truncated file is read as far as it goes; an edited one is rejected, naming the
 * line.
 */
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
 * Parses the text of a trace. Errors name `source` and the line: `run.jsonl: at line 812.sends[0]`.
 *
 * A truncated trace is not an error; its `end` is null. Throws only RaftSimError, with code E_USAGE
 * (an argument is not a string), E_EMPTY, E_ENCODING, E_TOO_LARGE, E_TOO_DEEP, E_TRUNCATED (the
 * header is incomplete), E_SYNTAX, E_KEY, E_FORMAT, E_FORMAT_TOO_NEW or E_SCHEMA (which includes
 * edited lines).
 */
export function parseTrace(text: string, source: string): Trace {
  argumentsOf('parseTrace').text('text', text).text('source', source);
  const lines = splitLines(text, source);
  const [first, ...rest] = lines;
  const digest = new LineDigest();
  const head = verifyLine(first!, digest, source);
  const header = headerOf(head, source);
  const version = fieldOf(head, 'formatVersion');
  const checks = new TraceChecks(header);
  const trace = { keyframes: [] as Trace['keyframes'][number][], events: [] as TraceEvent[] };
  let violation: Trace['violation'] = null;
  let end: Trace['end'] = null;
  for (const line of rest) {
    const value = verifyLine(line, digest, source);
    const place = `line ${line.number}`;
    const fail = (path: string, found: unknown, expected: string): RaftSimError =>
      new RaftSimError('E_SCHEMA', {
        source,
        path: path === '' ? place : `${place}.${path}`,
        found: describeValue(found),
        expected,
      });
    if (end !== null) throw fail('', value, 'nothing after the end of the run');
    if (fieldOf(value, 'event') !== undefined) {
      const event = eventOf(
        validate(eventSchema, migrateEvent(value, version), place, source),
        fail,
      );
      checks.event(event, fail);
      trace.events.push(event);
    } else if (fieldOf(value, 'key') !== undefined) {
      const { key, servers, h } = validate(keyframeSchema, value, place, source);
      const keyframe = { position: key, hash: h, servers };
      checks.keyframe(keyframe, fail);
      trace.keyframes.push(keyframe);
    } else if (fieldOf(value, 'violation') !== undefined) {
      const {
        violation: property,
        digest: _,
        ...more
      } = validate(violationSchema, value, place, source);
      violation = { property, ...more };
      checks.violation(violation, fail);
    } else if (fieldOf(value, 'end') !== undefined) {
      const { end: events, t, verdict, h } = validate(endSchema, value, place, source);
      end = { events, timeUs: t, verdict, hash: h };
      checks.end(end, violation, fail);
    } else {
      throw fail('', value, 'an event, a key, a violation or the end');
    }
  }
  return { header, ...trace, violation, end };
}

function validate<T>(schema: z.ZodType<T>, value: unknown, place: string, source: string): T {
  const result = schema.safeParse(value, { jitless: true });
  if (result.success) return result.data;
  const issues = result.error.issues.map((issue) => ({ ...issue, path: [place, ...issue.path] }));
  throw schemaError({ [place]: value }, issues, source);
}

function headerOf(value: unknown, source: string): TraceHeader {
  requireTrace(value, source);
  const { engine, peer, schedule, walk, unwatched, from, sends } = validate(
    headerSchema,
    value,
    'line 1',
    source,
  );
  // The header contains a schedule, which gets the same validation as a schedule file.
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

const DIGEST_FIELD = new RegExp(`,"digest":"([0-9a-f]{${DIGEST_LENGTH}})"\\}$`);

interface Line {
  /** From 1. */
  readonly number: number;
  readonly text: string;
}

/** Splits the text into lines, dropping the last one if it is incomplete. */
export function splitLines(text: string, source: string): Line[] {
  const lines = text.split('\n').map((each, i) => ({ number: i + 1, text: each }));
  const last = lines.at(-1)!;
  // A truncated line cannot end in a digest.
  if (last.text === '' || !DIGEST_FIELD.test(last.text)) lines.pop();
  if (lines.length > 0) return lines;
  // Report a more specific error if the file is not a trace at all.
  requireTrace(parseCheckedJson(text, source, 'a trace'), source);
  throw new RaftSimError('E_TRUNCATED', {
    source,
    path: 'line 1',
    found: 'the end of the file',
    expected: 'the header of a trace',
  });
}

/** Verifies a line's digest and parses it. */
export function verifyLine({ number, text }: Line, digest: LineDigest, source: string): unknown {
  const path = `line ${number}`;
  const match = DIGEST_FIELD.exec(text);
  if (match === null && number === 1) {
    requireTrace(parseLine(text, path, source), source);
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
  return parseLine(text, path, source);
}

function parseLine(text: string, path: string, source: string): unknown {
  return inLine(path, source, () => parseCheckedJson(text, source, 'a line of a trace'));
}

/** Calls `read`, and adds the line to the path of any RaftSimError that it throws. */
export function inLine<T>(path: string, source: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    const { code, found, expected, hint } = error;
    // Within a line, a location is given by field rather than by line and column.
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

/**
 * Throws RaftSimError E_FORMAT or E_FORMAT_TOO_NEW unless `value` is a trace header of a supported
 * version.
 */
function requireTrace(value: unknown, source: string): void {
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

/**
 * Upgrades a parsed event line of format `version`, after its digest has been verified. Version 1
 * has two forms, which differ only in that the earlier one calls the `requestDropped` effect
 * `proposalDropped`.
 */
function migrateEvent(line: unknown, version: unknown): unknown {
  if (version !== 1 || !isRecord(line) || !Array.isArray(line['effects'])) return line;
  const effects = line['effects'].map((effect: unknown) =>
    Array.isArray(effect) && effect[0] === 'proposalDropped'
      ? ['requestDropped', ...effect.slice(1)]
      : effect,
  );
  return { ...line, effects };
}
