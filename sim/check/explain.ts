/** Shared by several invariants: the entry a node holds at an index, entries as facts, and names for sentences. */
import type { LogEntry, PeerId } from '../../contract/peer.ts';
import { describeEntry } from '../node/clients.ts';
import type { NodeFacts } from '../node/node-facts.ts';

/**
 * The entry that `node` holds in memory at `index`; null if a snapshot covers it, undefined if the log does not reach it.
 * Issued writes take precedence. Entries that a peer batches before it writes them are in its view only.
 */
export function heldEntry(node: NodeFacts, index: number): LogEntry | null | undefined {
  const { memory } = node;
  if (index <= memory.snapshotIndex) return null;
  const written = memory.entryAt(index);
  if (written !== undefined && index <= memory.sharedIndex) return written;
  const { log } = node.view;
  return index <= log.snapshotIndex ? null : log.entryAt(index);
}

/** `n3` */
export function peerName(id: PeerId): string {
  return `n${id}`;
}

/** An entry as a fact. It keeps only the command's name, because a peer may put anything into a command. */
export interface EntryFact {
  readonly index: number;
  readonly term: number;
  /** `c1.7`, `{"op":"set"}`. */
  readonly command: string;
}

/** null: there is no entry. */
export function entryFact(index: number, entry: LogEntry): EntryFact;
export function entryFact(index: number, entry: LogEntry | undefined): EntryFact | null;
export function entryFact(index: number, entry: LogEntry | undefined): EntryFact | null {
  if (entry === undefined) return null;
  return { index, term: entry.term, command: describeEntry(entry) };
}

/** `5/2 c1.7`: index, term and command, as in the traces; `nothing` where there is no entry. */
export function entryName(entry: EntryFact | null): string {
  return entry === null ? 'nothing' : `${entry.index}/${entry.term} ${entry.command}`;
}
