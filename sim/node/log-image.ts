/**
 * The simulator's mutable mirror of a peer's log, rebuilt from its writes. Each node has two: one
 * is updated when a write is issued, and the other when it becomes durable.
 */
import type { Configuration, LogEntry } from '../../contract/log.ts';
import type { LogView } from '../../contract/view.ts';

/**
 * A configuration, the index at which it takes effect, and the previous change. It is a linked list
 * so that copies of a log can share it; a faulty peer may write thousands.
 */
interface ConfigChange {
  readonly index: number;
  readonly configuration: Configuration;
  readonly before: ConfigChange | null;
}

/** Beyond every index. With Infinity, each index derived from it would become a double. */
const ALL = 0x7fffffff;

/**
 * The entries are consecutive and begin directly after the snapshot, so `lastIndex` is never below
 * `snapshotIndex`. The image does not assume that terms rise along the log: a faulty peer may write
 * any entries, and the invariants must be able to see them.
 */
export class LogImage {
  snapshotIndex = 0;
  snapshotTerm = 0;
  /** `entries[i]` has index `snapshotIndex + 1 + i`. */
  entries: LogEntry[] = [];
  /** The newest configuration change. The oldest in the list may come from the snapshot. */
  private newest: ConfigChange | null = null;
  /** See {@link sharedIndex}. */
  private shared = ALL;
  /** Whether a write has failed since the last append. */
  private isRefused = false;

  /** The newest configuration, which took effect when it was appended, or null if there is none. */
  get configuration(): Configuration | null {
    return this.newest === null ? null : this.newest.configuration;
  }

  /** Returns the newest configuration at or before `index`, or null if there is none. */
  configurationAt(index: number): Configuration | null {
    return this.changeAt(index)?.configuration ?? null;
  }

  /** Returns the index of that configuration, or 0 if there is none. */
  changedAt(index: number): number {
    return this.changeAt(index)?.index ?? 0;
  }

  private changeAt(index: number): ConfigChange | null {
    let change = this.newest;
    while (change !== null && change.index > index) change = change.before;
    return change;
  }

  get lastIndex(): number {
    return this.snapshotIndex + this.entries.length;
  }

  /**
   * The index up to which the written log equals the log in the peer's view. It is below
   * `lastIndex` while the peer has replaced or dropped entries without a write, because it delays writes
   * or because one failed.
   */
  get sharedIndex(): number {
    return Math.min(this.lastIndex, this.shared);
  }

  /** False from a failed write until the next append. */
  get isWritten(): boolean {
    return !this.isRefused;
  }

  get lastTerm(): number {
    const { entries } = this;
    return entries.length === 0 ? this.snapshotTerm : entries[entries.length - 1]!.term;
  }

  /** Returns the entry at `index`, or undefined if it is compacted or out of range. */
  entryAt(index: number): LogEntry | undefined {
    if (index <= this.snapshotIndex || index > this.lastIndex) return undefined;
    return this.entries[index - this.snapshotIndex - 1];
  }

  /** The term at `index`, the snapshot's own index included; -1 where it is not known. */
  termAt(index: number): number {
    if (index === this.snapshotIndex) return this.snapshotTerm;
    const entry = this.entryAt(index);
    return entry === undefined ? -1 : entry.term;
  }

  /**
   * Truncates the log after `after`, then appends the first `count` of `entries`. Returns false if
   * that would leave a gap or cut into the snapshot.
   */
  append(after: number, entries: readonly LogEntry[], count: number): boolean {
    const keep = after - this.snapshotIndex;
    if (!(keep >= 0 && keep <= this.entries.length)) return false;
    this.shared = ALL;
    this.isRefused = false;
    if (keep < this.entries.length) this.entries.length = keep;
    this.newest = this.changeAt(after);
    for (let i = 0; i < count; i++) {
      const entry = entries[i]!;
      this.entries.push(entry);
      if (entry.kind === 'config') {
        const { configuration } = entry;
        this.newest = { index: this.lastIndex, configuration, before: this.newest };
      }
    }
    return true;
  }

  /**
   * Replaces the prefix up to `index`. Later entries stay only if the term at `index` matches (Raft
   * figure 13, rules 6-7).
   */
  saveSnapshot(index: number, term: number, configuration?: Configuration): void {
    this.shared = Math.max(this.shared, index);
    const keeps = this.termAt(index) === term;
    if (keeps) this.entries.splice(0, index - this.snapshotIndex);
    else this.entries = [];
    const kept = keeps ? this.newest : null;
    this.newest = configuration === undefined ? kept : startingWith(configuration, index, kept);
    this.snapshotIndex = index;
    this.snapshotTerm = term;
  }

  /** Rolls back to the disk's log `stored` after a failed write. `shown` is the peer's own log. */
  takeBackTo(stored: LogImage, shown: LogView): void {
    this.copyFrom(stored);
    this.shared = this.lastIndex;
    this.isRefused = true;
    this.compare(shown);
  }

  /**
   * Lowers {@link sharedIndex} to where this log and `shown` agree. Unless a write failed, only a
   * replaced entry counts; see {@link shareUpTo} for a log that is merely shorter.
   */
  compare(shown: LogView): void {
    const { isRefused, lastIndex, snapshotIndex } = this;
    if (!isRefused && shown.lastIndex === lastIndex && shown.lastTerm === this.lastTerm) return;
    const start = Math.max(snapshotIndex, shown.snapshotIndex);
    if (start > snapshotIndex && this.termAt(start) !== shown.snapshotTerm) {
      // A snapshot that is not written yet replaces the whole log.
      this.shared = snapshotIndex;
      return;
    }
    const end = isRefused ? this.sharedIndex : Math.min(this.sharedIndex, shown.lastIndex);
    let index = end;
    while (index > start && shown.entryAt(index)?.term !== this.termAt(index)) index--;
    if (isRefused || index < end) this.shared = index;
  }

  /** Notes that the peer has dropped the entries after `index` from memory only. */
  shareUpTo(index: number): void {
    this.shared = index;
  }

  copyFrom(other: LogImage): void {
    this.snapshotIndex = other.snapshotIndex;
    this.snapshotTerm = other.snapshotTerm;
    this.entries = other.entries.slice();
    this.newest = other.newest;
    this.shared = other.shared;
    this.isRefused = other.isRefused;
  }

  clone(): LogImage {
    const copy = new LogImage();
    copy.copyFrom(this);
    return copy;
  }
}

/** Returns a list that starts with `configuration` at `index` and keeps the later changes. */
function startingWith(
  configuration: Configuration,
  index: number,
  newest: ConfigChange | null,
): ConfigChange {
  const later: ConfigChange[] = [];
  for (let change = newest; change !== null && change.index > index; change = change.before) {
    later.push(change);
  }
  const first: ConfigChange = { index, configuration, before: null };
  return later.reduceRight((before, change) => ({ ...change, before }), first);
}
