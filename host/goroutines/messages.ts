/** The messages of a library: what they claim and look like, and in which order they are served. */
import {
  NONE,
  type Claims,
  type LogEntry,
  type MessageMeaning,
  type PeerId,
  type Snapshot,
} from '../../contract/index.ts';
import { digestOfEntry } from '../../sim/node/commands.ts';
import { hashName, mix32 } from '../../sim/random/mix.ts';
import { isTimeoutNow } from '../../sim/check/leader-messages.ts';

/** What the host adds to a message. */
export interface Envelope {
  readonly isReply: boolean;
  /** Identifies the incarnation of the caller. */
  readonly life: number;
  /** The number of the call in that incarnation. */
  readonly call: number;
  /** The number of its stream, or 0, and its position there, from 0. */
  readonly stream: number;
  readonly position: number;
}

/** A `sim.Message`. */
export interface CallMessage extends Envelope {
  readonly type: string;
  readonly term: number;
  readonly index: number;
  readonly logTerm: number;
  readonly commit: number;
  readonly match: number;
  readonly ok: boolean;
  readonly extra: readonly [number, number];
  /** Bytes, as Latin-1. */
  readonly data: string;
  readonly error: string;
  /** The index of the first entry, or 0. */
  readonly first: number;
  readonly entries: readonly LogEntry[];
  readonly snapshot: Snapshot | null;
}

export type Kinds = Readonly<Record<string, MessageMeaning | null>>;

/** A candidate may ask for votes while it stores its own, so a request claims no vote. */
export function claimsOf(kinds: Kinds, m: CallMessage, to: PeerId): Claims | null {
  const meaning = kinds[m.type] ?? null;
  if (m.term === 0) return null;
  if (meaning === null) return isTimeoutNow(m.type) ? { term: 0, leads: m.term } : null;
  // A later request of a stream may never reach the library, which must not count as ignoring it.
  if (m.position > 0) return null;
  if (meaning === 'pre-vote request' || meaning === 'pre-vote reply') return null;
  return { term: m.term, vote: meaning === 'vote reply' && m.ok ? to : NONE, match: m.match };
}

export function describeMessage(kinds: Kinds, m: CallMessage): string {
  const words = [m.type, m.term === 0 ? '' : `t${m.term}`, describeFields(kinds[m.type], m)];
  return [...words, m.error && `error: ${m.error}`].filter((word) => word !== '').join(' ');
}

function describeFields(meaning: MessageMeaning | null | undefined, m: CallMessage): string {
  switch (meaning) {
    case 'vote request':
    case 'pre-vote request':
      return `last ${m.index}/${m.logTerm}`;
    case 'vote reply':
    case 'pre-vote reply':
      return m.ok ? 'granted' : 'refused';
    case 'append': {
      const entries = m.entries.map(({ term }, i) => `${m.first + i}/${term}`);
      const shown =
        entries.length > 2 ? [entries[0], entries.at(-1)].join('..') : entries.join(' ');
      return `prev ${m.index}/${m.logTerm} [${shown}] c${m.commit}`;
    }
    case 'append reply':
    case 'snapshot reply':
      return !m.ok ? 'rejected' : m.match === 0 ? 'ok' : `match ${m.match}`;
    case 'snapshot':
      return m.snapshot === null ? '' : `${m.snapshot.index}/${m.snapshot.term}`;
    default:
      return '';
  }
}

export function digestMessage(m: CallMessage): number {
  let hash = mix32(mix32(m.call, m.term), m.ok ? ~m.match : m.match);
  hash = mix32(mix32(mix32(hash, m.index), m.logTerm), m.commit);
  hash = mix32(mix32(mix32(hash, m.extra[0]), m.extra[1]), m.first);
  for (const entry of m.entries) hash = mix32(mix32(hash, entry.term), digestOfEntry(entry));
  if (m.snapshot !== null) hash = mix32(mix32(hash, m.snapshot.index), m.snapshot.term);
  return m.data === '' && m.error === '' ? hash : mix32(hash, hashName(m.data + m.error));
}

/** One incarnation of a caller. */
interface Caller {
  readonly seen: Set<number>;
  readonly streams: Map<number, IncomingStream>;
}

const newCaller = (): Caller => ({ seen: new Set(), streams: new Map() });

interface IncomingStream {
  /** Unique at this server; above 0. */
  readonly number: number;
  next: number;
  /** By position. */
  readonly early: Map<number, CallMessage>;
}

/** Gives requests the guarantees of TCP: none arrives twice, and those of a stream keep their order. */
export class Inbox {
  private readonly callers = new Map<number, Caller>();
  private streams = 0;

  /** Calls `serve` with each request that is due now, and with the number of its stream or 0. */
  receive(
    from: PeerId,
    m: CallMessage,
    serve: (from: PeerId, m: CallMessage, stream: number) => void,
  ): void {
    const caller = this.callers.getOrInsertComputed(16 * m.life + from, newCaller);
    if (m.stream === 0) {
      if (caller.seen.has(m.call)) return;
      caller.seen.add(m.call);
      serve(from, m, 0);
      return;
    }
    const open = (): IncomingStream => ({ number: ++this.streams, next: 0, early: new Map() });
    const stream = caller.streams.getOrInsertComputed(m.stream, open);
    if (m.position > stream.next) stream.early.set(m.position, m);
    if (m.position !== stream.next) return;
    for (
      let due: CallMessage | undefined = m;
      due !== undefined;
      due = stream.early.get(stream.next)
    ) {
      stream.early.delete(stream.next++);
      serve(from, due, stream.number);
    }
  }
}
