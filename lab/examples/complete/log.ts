/**
 * The log, whose prefix may have been replaced by a snapshot (§7). All other code uses Raft
 * indexes, which start at 1. Only this file converts them to array positions.
 */
import type { LabCommand } from '../../api/api.ts';

export interface Entry {
  readonly term: number;
  readonly command: LabCommand;
}

/** The persisted form of the log. */
export interface StoredLog {
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  readonly entries: readonly Entry[];
}

export class Log {
  /** The last entry that the snapshot covers; 0 before the first snapshot. */
  lastIncludedIndex = 0;
  lastIncludedTerm = 0;
  /** The entries after the snapshot. */
  private entries: Entry[] = [];

  lastIndex(): number {
    return this.lastIncludedIndex + this.entries.length;
  }

  lastTerm(): number {
    return this.termAt(this.lastIndex())!;
  }

  /** Returns undefined if the entry does not exist or has been compacted. */
  entryAt(index: number): Entry | undefined {
    return this.entries[this.toPosition(index)];
  }

  /** Also works for the snapshot's last entry, whose term the consistency check still needs. */
  termAt(index: number): number | undefined {
    return index === this.lastIncludedIndex ? this.lastIncludedTerm : this.entryAt(index)?.term;
  }

  /** Returns all entries after `index`. */
  after(index: number): readonly Entry[] {
    return this.entries.slice(this.toPosition(index + 1));
  }

  /** The consistency check (§5.3). Entries in the snapshot are committed, so they always match. */
  matches(index: number, term: number): boolean {
    return index < this.lastIncludedIndex || this.termAt(index) === term;
  }

  /** Returns the first index in the log that has the same term as the entry at `index`. */
  firstIndexOfTerm(index: number): number {
    let begin = index;
    while (this.entryAt(begin - 1)?.term === this.termAt(index)) begin--;
    return begin;
  }

  append(entry: Entry): void {
    this.entries.push(entry);
  }

  /**
   * Adds the leader's entries after `prevLogIndex` (figure 2, AppendEntries steps 3 and 4). Returns
   * whether the log changed.
   *
   * The log is truncated only at a conflict. The request may be a delayed one, and entries from
   * newer requests must not be lost.
   */
  merge(prevLogIndex: number, entries: readonly Entry[]): boolean {
    const first = entries.findIndex(({ term }, i) => !this.matches(prevLogIndex + 1 + i, term));
    if (first < 0) return false;
    this.entries.length = this.toPosition(prevLogIndex + 1 + first);
    this.entries.push(...entries.slice(first));
    return true;
  }

  /**
   * Discards the entries up to `index`. Later entries are kept only if the log matches the snapshot
   * at `index` (figure 13, steps 6 and 7).
   */
  compact(index: number, term: number): void {
    this.entries = this.termAt(index) === term ? [...this.after(index)] : [];
    this.lastIncludedIndex = index;
    this.lastIncludedTerm = term;
  }

  store(): StoredLog {
    const { lastIncludedIndex, lastIncludedTerm, entries } = this;
    return { lastIncludedIndex, lastIncludedTerm, entries };
  }

  restore({ lastIncludedIndex, lastIncludedTerm, entries }: StoredLog): void {
    this.lastIncludedIndex = lastIncludedIndex;
    this.lastIncludedTerm = lastIncludedTerm;
    this.entries = [...entries];
  }

  /**
   * Converts an index to an array position. Code that skips this fails after the first snapshot.
   */
  toPosition(index: number): number {
    return index - this.lastIncludedIndex - 1;
  }
}
