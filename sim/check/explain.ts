/** Helpers that invariants share to look up log entries and to describe them in findings. */
import type { LogEntry, LogView, PeerId } from '../../contract/peer.ts';
import { describeEntry } from '../node/clients.ts';
import { sameEntry } from '../node/commands.ts';
import type { NodeFacts } from '../node/node.ts';

/**
 * Returns the entry that `node` holds in memory at `index`: null if a snapshot covers it, undefined
 * if the log ends earlier. Issued writes take precedence over the view, which alone has the entries
 * that a peer is still batching.
 */
export function heldEntry(node: NodeFacts, index: number): LogEntry | null | undefined {
  const { memory } = node;
  if (index <= memory.snapshotIndex) return null;
  const written = memory.entryAt(index);
  if (written !== undefined && index <= memory.sharedIndex) return written;
  const { log } = node.view;
  return index <= log.snapshotIndex
    ? (log.compactedInMemory?.get(index) ?? null)
    : log.entryAt(index);
}

/** Whether a log has `entry` at `index`, or a snapshot in its place. */
export function holdsEntry(log: LogView, index: number, entry: LogEntry): boolean {
  if (index <= log.snapshotIndex) return true;
  const held = log.entryAt(index);
  return held !== undefined && sameEntry(held, entry);
}

/** Formats a server id, such as `n3`. */
export function peerName(id: PeerId): string {
  return `n${id}`;
}

/** An entry in a finding. The command is kept as text, because it can be any value. */
export interface EntryFact {
  readonly index: number;
  readonly term: number;
  /** The command is given as text, such as `c1.7` or `{"op":"set"}`. */
  readonly command: string;
}

/** Converts an entry for use in a finding. Returns null if there is no entry. */
export function entryFact(index: number, entry: LogEntry): EntryFact;
export function entryFact(index: number, entry: LogEntry | undefined): EntryFact | null;
export function entryFact(index: number, entry: LogEntry | undefined): EntryFact | null {
  if (entry === undefined) return null;
  return { index, term: entry.term, command: describeEntry(entry) };
}

/** Returns `entry 5 of term 2 (c1.7)`, or `nothing` for null. Term 0 is unknown. */
export function entryName(entry: EntryFact | null): string {
  if (entry === null) return 'nothing';
  return `entry ${entry.index}${entry.term === 0 ? '' : ` of term ${entry.term}`} (${entry.command})`;
}
