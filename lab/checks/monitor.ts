/**
 * The interface of the black-box monitors, and their parsers for RPC arguments. The parsers
 * recognise the field names of figures 2 and 13 of the paper. For other names they return null, and
 * the message is not checked.
 */
import type { PeerId, LogEntry } from '../../contract/peer.ts';
import type { Finding } from '../../sim/check/finding.ts';
import type { Property } from '../../sim/check/violation.ts';
import type { LabEvent } from '../acts/act.ts';
import { WireStruct } from '../api/guest.ts';

/** A violation found by a monitor. */
export interface MonitorViolation {
  readonly property: Property;
  readonly server: PeerId;
  readonly finding: Finding;
}

/** How often each property was evaluated. */
export class Evaluations extends Map<Property, number> {
  add(property: Property): this {
    return this.set(property, (this.get(property) ?? 0) + 1);
  }
}

export interface Monitor {
  readonly evaluations: Evaluations;
  /** Checks an event. Events are passed in the order in which they happen. */
  onEvent(act: LabEvent): MonitorViolation | null;
}

/** Arguments of RequestVote. */
export interface VoteRequest {
  readonly term: number;
  readonly candidateId: number;
}

/** Arguments of AppendEntries. */
export interface AppendRequest {
  readonly term: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly LogEntry[];
  readonly leaderCommit: number | null;
}

/** Parses RequestVote arguments. Returns null for other calls, including pre-votes. */
export function parseVoteRequest(args: unknown, method = ''): VoteRequest | null {
  const term = integerField(args, 'term');
  const candidateId = integerField(args, 'candidateId');
  if (term === null || candidateId === null || hasPreVoteField(args) || /pre_?vote/i.test(method))
    return null;
  return { term, candidateId };
}

/** Pre-votes (Ongaro §9.6) are not binding. */
function hasPreVoteField(args: unknown): boolean {
  return Object.keys(args as object).some((name) => /^(is_?)?pre/i.test(name));
}

/** A cache, because several monitors parse each request and it may contain a whole log. */
const parsedRequests = new WeakMap<object, AppendRequest | null>();

export function parseAppendRequest(args: unknown): AppendRequest | null {
  if (typeof args !== 'object' || args === null) return null;
  return parsedRequests.getOrInsertComputed(args, readAppendRequest);
}

function readAppendRequest(args: object): AppendRequest | null {
  const term = integerField(args, 'term');
  const prevLogIndex = integerField(args, 'prevLogIndex');
  const prevLogTerm = integerField(args, 'prevLogTerm');
  const entries = ownField(args, 'entries');
  if (term === null || prevLogIndex === null || prevLogTerm === null) return null;
  if (!Array.isArray(entries) || !areEntries(entries)) return null;
  return {
    term,
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit: integerField(args, 'leaderCommit'),
  };
}

/** A no-op may have no command. Go's structs of one type have the same fields. */
function areEntries(values: readonly unknown[]): values is LogEntry[] {
  const [first] = values;
  const type = first instanceof WireStruct ? first.constructor : WireStruct;
  const isLikeFirst = (value: unknown): boolean =>
    type !== WireStruct && (value as object | null)?.constructor === type;
  return values.every(
    (value, i) => (i > 0 && isLikeFirst(value)) || integerField(value, 'term') !== null,
  );
}

/** A range of indexes that a leader has sent in one term. Leaders resend the same entries often. */
export class SentRange {
  private first = 0;
  private next = 0;

  /** Adds a request. Returns a number of its first entries that have certainly been sent before. */
  add({ prevLogIndex, entries: { length } }: AppendRequest): number {
    const from = prevLogIndex + 1;
    if (length === 0) return 0;
    const isJoined = from <= this.next && from + length >= this.first;
    const repeated = isJoined && from >= this.first ? Math.min(length, this.next - from) : 0;
    this.first = isJoined ? Math.min(this.first, from) : from;
    this.next = isJoined ? Math.max(this.next, from + length) : from + length;
    return repeated;
  }
}

export function integerField(value: unknown, name: string): number | null {
  const field = ownField(value, name);
  return Number.isInteger(field) ? (field as number) : null;
}

export function ownField(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  const isOwn = Object.hasOwn(value, name) || value instanceof WireStruct;
  return isOwn ? (value as Record<string, unknown>)[name] : undefined;
}
