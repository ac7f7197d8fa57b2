/**
 * Reads what peers in the lab's own style say to one another, as far as their fields have the names of the paper's figures 2
 * and 13. What is named otherwise is null here, and nobody judges it.
 */
import type { LogEntry } from '../../contract/peer.ts';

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

/** A vote is asked for; null: something else is, or whether a vote would be given. */
export function voteRequestIn(args: unknown, method = ''): VoteRequest | null {
  const term = integerIn(args, 'term');
  const candidateId = integerIn(args, 'candidateId');
  if (term === null || candidateId === null || asksBeforehand(args) || /pre_?vote/i.test(method))
    return null;
  return { term, candidateId };
}

/** Pre-votes (Ongaro §9.6) bind nobody. */
function asksBeforehand(args: unknown): boolean {
  return Object.keys(args as object).some((name) => /^(is_?)?pre/i.test(name));
}

/** Several rules read each request, as it leaves, arrives and is answered; whole logs may be in it. */
const read = new WeakMap<object, AppendRequest | null>();

export function appendRequestIn(args: unknown): AppendRequest | null {
  if (typeof args !== 'object' || args === null) return null;
  let request = read.get(args);
  if (request === undefined) {
    request = readAppendRequest(args);
    read.set(args, request);
  }
  return request;
}

function readAppendRequest(args: object): AppendRequest | null {
  const term = integerIn(args, 'term');
  const prevLogIndex = integerIn(args, 'prevLogIndex');
  const prevLogTerm = integerIn(args, 'prevLogTerm');
  const entries = fieldIn(args, 'entries');
  if (term === null || prevLogIndex === null || prevLogTerm === null) return null;
  if (!Array.isArray(entries) || !entries.every(isEntry)) return null;
  return {
    term,
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit: integerIn(args, 'leaderCommit'),
  };
}

function isEntry(value: unknown): value is LogEntry {
  // A no-op may have no command.
  return integerIn(value, 'term') !== null;
}

export function integerIn(value: unknown, name: string): number | null {
  const field = fieldIn(value, name);
  return Number.isInteger(field) ? (field as number) : null;
}

export function fieldIn(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  return Object.hasOwn(value, name) ? (value as Record<string, unknown>)[name] : undefined;
}
