/**
 * Copies the log and the snapshot that a class shows to a storage. For a class with files, that is the
 * simulator's disk, which the checks read in place of the files.
 */
import type { LogEntry } from '../../contract/index.ts';
import { describeValue } from '../../lib/errors.ts';
import { primitiveOf } from '../realm/boxes.ts';
import type { ClassShown, StoredEntry } from '../realm/runtime.ts';
import type { OfferedEntries } from './offered-entries.ts';
import type { StateMachine } from './state-machine.ts';
import type { Storage } from './storage.ts';

/** A class may replace an entry in place, so this many are compared below the last that agrees. */
const WINDOW = 8;

/** The shown log, by index. */
interface Indexed {
  readonly first: number;
  readonly last: number;
  readonly at: (index: number) => StoredEntry | undefined;
}

/** Where the entries come from that a class has appended, committed and cut before it showed them. */
export interface Unseen {
  readonly offered: OfferedEntries;
  /** Returns the entry without a command that the server would append next as the leader of `term`. */
  ownEntry(term: number): LogEntry;
}

/** Entries that are known to belong at their indices. */
type Known = Pick<Storage, 'lastIndex' | 'holds'>;

export class ShownLog {
  private readonly storage: Storage;
  private readonly machine: StateMachine;
  /** The entries up to here were compared when they were committed. */
  private compared = 0;
  private readonly unseen: Unseen;

  constructor(storage: Storage, machine: StateMachine, unseen: Unseen) {
    this.storage = storage;
    this.machine = machine;
    this.unseen = unseen;
  }

  /**
   * Copies the changes at the end of a step, in time that does not depend on the length of the log.
   * Throws TypeError or RangeError if the log or the snapshot is malformed.
   */
  follow(shown: ClassShown): void {
    const { storage } = this;
    const log = indexed(shown);
    const { index, term, configuration } = shown.snapshot ?? { index: 0, term: 0 };
    // A class may restore a leader's snapshot before it stores and shows it.
    const restored = this.machine.restoredBeyond(Math.max(index, storage.log.snapshotIndex));
    if (restored !== null) storage.saveSnapshot(restored, true);
    else if (!(index <= storage.log.snapshotIndex)) {
      storage.saveSnapshot({ index, term, configuration }, true);
    }
    // A class may cut committed entries first, and show their snapshot in a later step.
    const { commitIndex = this.machine.handed } = shown;
    if (log.first > storage.log.snapshotIndex + 1) this.recoverCut(shown);
    if (
      log.first >
      Math.max(storage.log.snapshotIndex, Math.min(commitIndex, storage.lastIndex)) + 1
    ) {
      throw new RangeError(
        `show().firstIndex is ${log.first}, but the snapshot ends at ${storage.log.snapshotIndex}`,
      );
    }
    this.copy(log, commitIndex);
  }

  /**
   * Copies new entries in the middle of a step, before the class applies or compacts them. It may be
   * halfway through a compaction. What it shows is then ignored, and the result is false.
   */
  peek(shown: ClassShown): boolean {
    const log = indexed(shown);
    const { commitIndex = this.machine.handed, snapshot } = shown;
    const { snapshotIndex } = this.storage.log;
    const isWhole = (snapshot?.index ?? 0) <= snapshotIndex && log.first <= snapshotIndex + 1;
    if (!isWhole || log.last < commitIndex) return false;
    this.copy(log, commitIndex);
    return true;
  }

  /** Like {@link peek}, for a class that is taking a snapshot, and so may have cut its log already. */
  peekSnapshot(shown: ClassShown, written: Known = this.storage): void {
    if ((shown.commitIndex ?? Infinity) <= this.compared) return;
    const sources = [this.storage, written, this.unseen.offered];
    if (sources.some((known) => this.isShifted(shown, known)) || !this.peek(shown))
      this.recoverCut(shown);
  }

  /** Appends the committed entries that the copy lacks. A follower has them from a leader, and a leader has made them. */
  private recoverCut({ role, term, commitIndex = 0 }: ClassShown): void {
    const { storage, unseen } = this;
    const { log } = storage;
    for (
      let index = Math.max(this.compared, log.snapshotIndex) + 1;
      index <= commitIndex;
      index++
    ) {
      const offer = unseen.offered.at(index);
      const isMissing = index > log.lastIndex;
      // Only a leader of the server's term or a later one is sure to have the committed entry.
      if (!isMissing && !(offer && offer.leaderTerm >= term && offer.term !== log.termAt(index)))
        continue;
      if (role.toLowerCase() === 'leader') storage.write(index - 1, [unseen.ownEntry(term)], true);
      else if (offer?.entry === undefined) return;
      else storage.append([offer.entry], index, true);
    }
  }

  /**
   * Copies only the entries that extend the log, at any moment of a step. Halfway through a compaction,
   * old entries may appear at new indices, and nothing is copied.
   */
  peekAppended(show: () => ClassShown | undefined): void {
    const { storage } = this;
    const { lastIndex } = storage;
    let log: Indexed;
    try {
      const shown = show()!;
      // Only a leader is sure to have replaced none of the earlier entries.
      if (shown.role.toLowerCase() !== 'leader') return;
      log = indexed(shown);
    } catch {
      // The end of the step reports a state that is still malformed.
      return;
    }
    if (log.last <= lastIndex || log.first > lastIndex + 1) return;
    const entries = Array.from({ length: log.last - lastIndex }, (_, at) =>
      log.at(lastIndex + 1 + at),
    );
    const isCompacted = log.first > storage.log.snapshotIndex + 1;
    if (!isCompacted || !entries.some((each) => storage.holds(lastIndex, each)))
      storage.append(entries, lastIndex + 1, true);
  }

  /** A class that is taking a snapshot may have cut its log already, so that known entries appear too early. */
  isShifted(shown: ClassShown, known: Known): boolean {
    const { storage, compared } = this;
    const { at, last } = indexed(shown);
    const next = Math.max(shown.snapshot?.index ?? 0, storage.log.snapshotIndex) + 1;
    const stays = (index: number): boolean =>
      at(index) !== undefined && storage.holds(index, at(index));
    // No entry replaces a committed one, or one of its own term. Neighbours may be equal, so all are compared.
    for (let index = next; index <= Math.min(last, storage.lastIndex); index++) {
      const isFinal =
        index <= compared || primitiveOf(at(index)?.term) === storage.log.termAt(index);
      if (isFinal && !stays(index)) return true;
    }
    if (at(next) === undefined || stays(next)) return !stays(next);
    for (let index = next + 1; index <= known.lastIndex; index++)
      if (known.holds(index, at(next))) return true;
    return false;
  }

  private copy({ first, last: end, at }: Indexed, commitIndex: number): void {
    const { log } = this.storage;
    const start = Math.max(log.snapshotIndex, first - 1);
    // The entries after a snapshot count only if the log agrees with it (Raft figure 13).
    const agrees =
      start === 0 || start < first || primitiveOf(at(start)?.term) === log.snapshotTerm;
    const last = agrees ? Math.max(start, end) : start;
    const differs = (index: number): boolean => primitiveOf(at(index)?.term) !== log.termAt(index);
    let same = Math.min(last, log.lastIndex);
    while (same > start && differs(same)) same--;
    same = Math.max(start, same - WINDOW);
    for (let index = Math.max(start, this.compared); index < Math.min(commitIndex, same); index++) {
      if (differs(index + 1)) same = index;
    }
    this.compared = Math.max(this.compared, Math.min(commitIndex, last));
    const entries = [];
    for (let index = same + 1; index <= last; index++) entries.push(at(index));
    this.storage.append(entries, same + 1, true);
  }
}

/** Throws TypeError if the log or the snapshot is malformed. */
export function indexed({ log, snapshot, firstIndex }: ClassShown): Indexed {
  if (typeof log?.at !== 'function' || !Number.isSafeInteger(log.length)) {
    throw new TypeError(`show().log is ${describeValue(log)}; expected an array of entries`);
  }
  if (snapshot != null && !Number.isSafeInteger(snapshot.index)) {
    throw new TypeError(
      `show().snapshot is ${describeValue(snapshot)}; expected { index, term } or null`,
    );
  }
  const first = firstIndex ?? (snapshot?.index ?? 0) + 1;
  if (!Number.isSafeInteger(first) || first < 0) {
    throw new TypeError(`show().firstIndex is ${describeValue(first)}; expected an index`);
  }
  const last = first + log.length - 1;
  // Indexing is much faster than the method of another realm's array.
  if (Array.isArray(log)) return { first, last, at: (index) => log[index - first] as StoredEntry };
  return { first, last, at: (index) => log.at(index - first) };
}
