/**
 * The log in the memory of a class with the option `showsLog`. It is ahead of the written log while the class
 * queues a write, and behind it while the class awaits one before it changes its memory.
 */
import type { LogEntry, LogView } from '../../contract/index.ts';
import type { LogImage } from '../../sim/node/log-image.ts';
import type { PeekReason } from '../realm/realm.ts';
import type { ClassShown } from '../realm/runtime.ts';
import { ShownLog, type Unseen } from './shown-log.ts';
import type { StateMachine } from './state-machine.ts';
import { EMPTY_DISK, Storage, type EntryFormat, type Writer } from './storage.ts';

export class MemoryLog {
  /** It converts the shown entries, and writes them nowhere. */
  readonly copy: Storage;
  private readonly shownLog: ShownLog;
  private readonly written: Storage;
  /** The last result of {@link view}, until the log changes. */
  private viewed: LogView | null = null;
  /** The entries up to this index were copied when they were committed, so they are final. */
  private settled = 0;
  private compacted = new Map<number, LogEntry>();

  /** The log begins as a copy of the `written` one. `server` hears of its later changes. */
  constructor(
    written: Storage,
    format: EntryFormat,
    machine: StateMachine,
    unseen: Unseen,
    server: Omit<Writer, 'emit'>,
  ) {
    this.copy = new Storage(EMPTY_DISK, format, {
      ...server,
      emit: () => (this.viewed = null),
      compacting: (data, index, term) => {
        this.keepCompacted(index, term);
        return server.compacting(data, index, term);
      },
    });
    this.copy.log.copyFrom(written.log);
    this.shownLog = new ShownLog(this.copy, machine, unseen);
    this.written = written;
  }

  get log(): LogImage {
    return this.copy.log;
  }

  /** Returns a log that stays as it is, so that the checks can compare the views before and after a step. */
  view(): LogView {
    return (this.viewed ??= Object.assign(this.log.clone(), { compactedInMemory: this.compacted }));
  }

  /** One step may commit and compact an entry whose write is still queued. The checks find it only here. */
  private keepCompacted(index: number, term: number): void {
    const { log, written, compacted } = this;
    this.compacted = new Map();
    if (log.termAt(index) !== term) return;
    for (let at = Math.min(log.snapshotIndex, written.log.snapshotIndex) + 1; at <= index; at++) {
      const entry = log.entryAt(at) ?? compacted.get(at);
      if (entry !== undefined) this.compacted.set(at, entry);
    }
  }

  /** Copies what has changed. Throws TypeError or RangeError if the log or the snapshot is malformed. */
  follow(shown: ClassShown): void {
    const { snapshotIndex: index, snapshotTerm: term } = this.written.log;
    if (index > 0 && !('snapshot' in shown)) {
      throw new TypeError(
        `show().snapshot is missing, although a snapshot up to entry ${index} is stored; \`showsLog\` needs its { index, term }`,
      );
    }
    // A class may commit a leader's snapshot, and discard its log only when that is durable.
    const isAdopted = index > this.log.snapshotIndex && index <= (shown.commitIndex ?? 0);
    if (isAdopted && this.log.termAt(index) !== term) {
      const configuration = this.written.log.configurationAt(index) ?? undefined;
      this.copy.saveSnapshot({ index, term, configuration }, true);
    }
    this.shownLog.follow(shown);
    this.settled = Math.min(shown.commitIndex ?? 0, this.log.lastIndex);
  }

  /** Copies new entries in the middle of a step, because the class may compact them before its end. */
  peek(shown: ClassShown, reason: PeekReason): void {
    if (reason === 'apply') return this.follow(shown);
    const { copy, log, written, settled, shownLog } = this;
    const { commitIndex = 0 } = shown;
    if (commitIndex <= settled) return;
    // If the class no longer shows the newly committed entries, they are taken from its writes.
    const after = Math.max(settled, log.snapshotIndex);
    const isNewer = written.log.termAt(commitIndex) > log.termAt(commitIndex);
    if (isNewer && after >= written.log.snapshotIndex && shownLog.isShifted(shown, written))
      copy.append(written.entries(after + 1, commitIndex), after + 1, true);
    shownLog.peekSnapshot(shown, written);
  }
}
