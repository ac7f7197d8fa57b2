/**
 * The messages and commands in the lines of a trace. A leader sends a growing suffix of its log or a
 * growing snapshot again and again, so a long value is stored as its difference from earlier ones.
 */
import { isObject } from '../../../lib/values/values.ts';
import { joinPieces, piecesOf, type Piece } from './pieces.ts';
import type { TraceEvent, TraceKeyframe, TraceSend } from './trace.ts';
import { jsonOf, valueOfJson } from './value-json.ts';

/** Encodes or decodes a value. `send` is given if the value is the body of that message. */
export type Convert = (value: unknown, send?: TraceSend) => unknown;

/** A shorter text stands in its line as it is. It cannot nest more deeply than a line may. */
const LONG_TEXT = 112;
/** These names would be mistaken for pieces, or rejected in a line. */
const RESERVED_NAME = /"(?:\$pieces|__proto__|constructor|prototype)":/;

/** Writes or reads the values of one trace, which must be given in the order of the file. */
export class TraceValues {
  private readonly latest = new Map<string, string>();
  private readonly texts = new WeakMap<object, string>();

  readonly write: Convert = (value, send) => {
    const text = jsonOf(value, this.texts);
    if (text.length < LONG_TEXT && !RESERVED_NAME.test(text)) return JSON.parse(text);
    const keys = keysOf(text.length, send);
    const pieces = piecesOf(text, this.earlier(keys));
    for (const key of keys) this.latest.set(key, text);
    return { $pieces: [text.length, ...pieces] };
  };

  /** Throws some error if the value is corrupt. */
  readonly read: Convert = (stored, send) => {
    if (!isObject(stored)) return stored;
    if (!('$pieces' in stored)) return valueOfJson(JSON.stringify(stored));
    const [length, ...pieces] = stored.$pieces as [number, ...Piece[]];
    const keys = keysOf(length, send);
    const text = joinPieces(pieces, this.earlier(keys));
    if (text.length !== length) throw new Error('the pieces have another length');
    for (const key of keys) this.latest.set(key, text);
    return valueOfJson(text);
  };

  private earlier(keys: readonly string[]): string {
    return keys.map((key) => this.latest.get(key) ?? '').join('');
  }
}

/**
 * A message is compared with the latest of its kind on its link, and on any link. Only texts of a similar
 * length count, so that a heartbeat does not displace a long suffix of the log.
 */
function keysOf(length: number, send: TraceSend | undefined): string[] {
  const size = Math.clz32(length);
  if (send === undefined) return [`${size}`];
  return [`${size} ${send.from}>${send.to} ${send.kind}`, `${size} any ${send.kind}`];
}

export function convertSends(sends: readonly TraceSend[], convert: Convert): TraceSend[] {
  return sends.map((send) => ({ ...send, body: convert(send.body, send) }));
}

export function convertKeyframe(keyframe: TraceKeyframe, convert: Convert): TraceKeyframe {
  const servers = keyframe.servers.map((server) => ({
    ...server,
    log: server.log.map(([index, term, command]) => [index, term, convert(command)] as const),
  }));
  return { ...keyframe, servers };
}

export function convertEvent(event: TraceEvent, convert: Convert): TraceEvent {
  return {
    ...event,
    body: convert(event.body),
    answers: event.answers.map(([node, command]) => [node, convert(command)]),
    sends: convertSends(event.sends, convert),
    changes: event.changes.map(([node, path, a, b]) => [node, path, convert(a), convert(b)]),
  };
}
