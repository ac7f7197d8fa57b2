/**
 * The log as a persistent data structure: every operation returns a new log, and old logs stay
 * valid.
 *
 * Related logs share chunks of entries. A log that ends where its last chunk ends appends in place;
 * older logs do not see the new entry, because each knows its own length. Any other log (an older
 * or truncated one) first copies its last chunk and the list of chunks. Appending therefore costs
 * amortised O(1), and branching O(length / CHUNK_SIZE). Compaction releases every whole chunk below
 * the snapshot.
 */
import type { LogEntry, LogView } from '../../contract/peer.ts';

const CHUNK_BITS = 8;
const CHUNK_SIZE = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK_SIZE - 1;

/** The result of {@link RaftLog.termAt} for an index outside the log. No entry has this term. */
export const NO_TERM = -1;

/** The entries of a heartbeat. */
export const NO_ENTRIES: readonly LogEntry[] = [];

/** An immutable log. Indices start at 1; `snapshotIndex + 1 .. lastIndex` hold entries. */
export class RaftLog implements LogView {
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The index before that of the first slot of the first chunk. */
  readonly #origin: number;
  /** Every chunk but the last is full. Shared chunks may extend beyond the end of this log. */
  readonly #chunks: LogEntry[][];

  private constructor(
    snapshotIndex: number,
    snapshotTerm: number,
    lastIndex: number,
    lastTerm: number,
    origin: number,
    chunks: LogEntry[][],
  ) {
    this.snapshotIndex = snapshotIndex;
    this.snapshotTerm = snapshotTerm;
    this.lastIndex = lastIndex;
    this.lastTerm = lastTerm;
    this.#origin = origin;
    this.#chunks = chunks;
  }

  /** Creates an empty log that follows a snapshot's last index and term, or (0, 0) without one. */
  static startingAfter(index: number, term: number): RaftLog {
    return new RaftLog(index, term, index, term, index, []);
  }

  /** The entry at `index`, or `undefined` outside `snapshotIndex + 1 .. lastIndex`. */
  entryAt(index: number): LogEntry | undefined {
    if (index <= this.snapshotIndex || index > this.lastIndex) return undefined;
    const slot = index - this.#origin - 1;
    return this.#chunks[slot >> CHUNK_BITS]![slot & CHUNK_MASK];
  }

  /** The term at `index`, including index 0 and the snapshot's index; otherwise {@link NO_TERM}. */
  termAt(index: number): number {
    if (index === this.lastIndex) return this.lastTerm;
    if (index === this.snapshotIndex) return this.snapshotTerm;
    if (index === 0) return 0;
    return this.entryAt(index)?.term ?? NO_TERM;
  }

  /** The entries at `from .. to - 1`, as far as this log holds them. */
  slice(from: number, to: number): readonly LogEntry[] {
    const first = Math.max(from, this.snapshotIndex + 1) - this.#origin - 1;
    const end = Math.min(to, this.lastIndex + 1) - this.#origin - 1;
    if (first >= end) return NO_ENTRIES;
    const firstChunk = first >> CHUNK_BITS;
    const lastChunk = (end - 1) >> CHUNK_BITS;
    const start = first & CHUNK_MASK;
    const stop = ((end - 1) & CHUNK_MASK) + 1;
    if (firstChunk === lastChunk) return this.#chunks[firstChunk]!.slice(start, stop);
    const between = this.#chunks.slice(firstChunk + 1, lastChunk);
    const rest = this.#chunks[lastChunk]!.slice(0, stop);
    return this.#chunks[firstChunk]!.slice(start).concat(...between, rest);
  }

  /** Returns this log with `entries` appended. */
  append(entries: readonly LogEntry[]): RaftLog {
    if (entries.length === 0) return this;
    let slots = this.lastIndex - this.#origin;
    let chunks = this.#chunks;
    const filled = slots & CHUNK_MASK;
    const used = (slots + CHUNK_MASK) >> CHUNK_BITS;
    if (filled > 0 && chunks[used - 1]!.length !== filled) {
      chunks = chunks.slice(0, used);
      chunks[used - 1] = chunks[used - 1]!.slice(0, filled);
    } else if (chunks.length !== used) {
      chunks = chunks.slice(0, used);
    }
    for (const entry of entries) {
      if ((slots & CHUNK_MASK) === 0) chunks.push([entry]);
      else chunks[slots >> CHUNK_BITS]!.push(entry);
      slots++;
    }
    return new RaftLog(
      this.snapshotIndex,
      this.snapshotTerm,
      this.#origin + slots,
      entries[entries.length - 1]!.term,
      this.#origin,
      chunks,
    );
  }

  /** Returns this log without the entries after `index`, which must not be below the snapshot. */
  truncateAfter(index: number): RaftLog {
    if (index >= this.lastIndex) return this;
    return new RaftLog(
      this.snapshotIndex,
      this.snapshotTerm,
      index,
      this.termAt(index),
      this.#origin,
      this.#chunks,
    );
  }

  /** Returns this log without the entries up to `index`, which must not exceed `lastIndex`. */
  compactTo(index: number): RaftLog {
    if (index <= this.snapshotIndex) return this;
    const dropped = (index - this.#origin) >> CHUNK_BITS;
    const used = (this.lastIndex - this.#origin + CHUNK_MASK) >> CHUNK_BITS;
    return new RaftLog(
      index,
      this.termAt(index),
      this.lastIndex,
      this.lastTerm,
      this.#origin + (dropped << CHUNK_BITS),
      this.#chunks.slice(dropped, used),
    );
  }
}
