/**
 * A fast, non-cryptographic 32-bit digest of a whole message, for trace hashes.
 *
 * Commands and snapshot data must be plain data: numbers, strings, booleans, null, arrays and plain
 * objects. The order of an object's keys affects the digest.
 */
import type { LogEntry, Snapshot } from '../../contract/peer.ts';
import { unreachable } from '../../lib/unreachable.ts';
import type { Dated } from './written.ts';
import type { RaftMessage } from './messages.ts';

/** Mixes one 32-bit word into the running digest (the round of MurmurHash3). */
function mix(hash: number, word: number): number {
  const k = Math.imul((word << 15) | (word >>> 17), 0x1b873593);
  const h = hash ^ k;
  return (Math.imul((h << 13) | (h >>> 19), 5) + 0xe6546b64) | 0;
}

/** Spreads the last words over all bits (the finaliser of MurmurHash3). */
function finish(hash: number): number {
  let h = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/**
 * Returns a signed 32-bit integer that depends on every field of the message, including commands
 * and snapshot data.
 *
 * This runs for every delivered message, so the numeric fields use a multilinear hash: each is
 * multiplied by its own odd constant, and only the sum is mixed.
 */
export function digest(message: RaftMessage): number {
  switch (message.type) {
    case 'RequestVote':
      return finish(
        sum(
          1,
          message.term,
          message.lastLogIndex,
          message.lastLogTerm,
          message.transfer ? 1 : 0,
          0,
        ),
      );
    case 'RequestVoteReply':
      return finish(sum(2, message.term, message.voteGranted ? 1 : 0, 0, 0, 0));
    case 'AppendEntries': {
      const { term, prevLogIndex, prevLogTerm, leaderCommit, entries, round } = message;
      const numbers = sum(3, term, prevLogIndex, prevLogTerm, leaderCommit, entries.length);
      const h = withRound(numbers, round);
      return finish(entries.length === 0 ? h : mixEntries(h, entries));
    }
    case 'AppendEntriesReply': {
      const { term, success, matchIndex, rejectedIndex, conflictIndex, conflictTerm } = message;
      const kind = success ? 4 : 5;
      const numbers = sum(kind, term, matchIndex, rejectedIndex, conflictIndex, conflictTerm);
      return finish(withPromise(withRound(numbers, message.round), message.isPromise));
    }
    case 'InstallSnapshot': {
      const { index, term, configuration, data } = message.snapshot;
      const h = withDate(mixValue(sum(6, message.term, index, term, 0, 0), data), message.snapshot);
      return finish(configuration === undefined ? h : mixValue(h, configuration));
    }
    case 'InstallSnapshotReply':
      return finish(sum(7, message.term, message.matchIndex, 0, 0, 0));
    case 'PreVote':
      return finish(sum(8, message.term, message.lastLogIndex, message.lastLogTerm, 0, 0));
    case 'PreVoteReply':
      return finish(sum(9, message.term, message.granted ? 1 : 0, 0, 0, 0));
    case 'TimeoutNow':
      return finish(sum(10, message.term, 0, 0, 0, 0));
    case 'ReadIndex':
      return finish(mixText(sum(11, message.term, 0, 0, 0, 0), message.id));
    case 'ReadIndexReply':
      return finish(mixText(sum(12, message.term, message.index, 0, 0, 0), message.id));
    default:
      return unreachable(message);
  }
}

/** Round 0 leaves the hash unchanged, so runs without reads do not depend on this field. */
function withRound(hash: number, round = 0): number {
  return round === 0 ? hash : mix(hash, round);
}

/** Likewise, a reply without a promise leaves the hash unchanged. */
function withPromise(hash: number, isPromise: boolean): number {
  return isPromise ? mix(hash, TRUE) : hash;
}

function withDate(hash: number, { written }: Dated<LogEntry | Snapshot>): number {
  if (written === undefined) return hash;
  return mix(mix(mix(hash, written.earliestUs), written.latestUs), written.leaseUs);
}

function sum(kind: number, a: number, b: number, c: number, d: number, e: number): number {
  return (
    (Math.imul(kind, 0x9e3779b1) +
      Math.imul(a, 0x85ebca77) +
      Math.imul(b, 0xc2b2ae3d) +
      Math.imul(c, 0x27d4eb2f) +
      Math.imul(d, 0x165667b1) +
      Math.imul(e, 0xd3a2646d)) |
    0
  );
}

function mixEntries(start: number, entries: readonly LogEntry[]): number {
  let h = start;
  for (const entry of entries) h = withDate(mixContent(mix(h, entry.term), entry), entry);
  return h;
}

// Tags for values that are not numbers, chosen far from the small integers that commands use.
const NULL = 0x6e756c6c;
const TRUE = 0x74727565;
const FALSE = 0x66616c73;
const UNDEFINED = 0x756e646f;
const CONFIG = 0x636f6e66;
/** This tag is small, but the hashes in saved files depend on its value. */
const NOOP = 3;

function mixContent(start: number, entry: LogEntry): number {
  if (entry.kind === 'noop') return mix(start, NOOP);
  return entry.kind === 'config'
    ? mixValue(mix(start, CONFIG), entry.configuration)
    : mixValue(start, entry.command);
}

function mixValue(start: number, value: unknown): number {
  if (typeof value === 'number') {
    return (value | 0) === value ? mix(start, value) : mixText(mix(start, 1), String(value));
  }
  if (typeof value === 'string') return mixText(mix(start, 2), value);
  if (value === null) return mix(start, NULL);
  if (typeof value !== 'object') {
    return mix(start, value === true ? TRUE : value === false ? FALSE : UNDEFINED);
  }
  if (Array.isArray(value)) {
    let h = mix(mix(start, 7), value.length);
    for (const item of value) h = mixValue(h, item);
    return h;
  }
  const keys = Object.keys(value);
  let h = mix(mix(start, 8), keys.length);
  for (const key of keys) h = mixValue(mixText(h, key), (value as Record<string, unknown>)[key]);
  return h;
}

function mixText(start: number, text: string): number {
  let h = mix(start, text.length);
  for (let i = 0; i < text.length; i++) h = mix(h, text.charCodeAt(i));
  return h;
}
