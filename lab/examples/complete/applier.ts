/**
 * Sends committed entries to the service, in log order.
 *
 * A single task does this, because the service may be slow and may call `snapshot` while it handles
 * a message. No other code waits for this task, so it cannot cause a deadlock.
 */
import type { ApplyCh, ApplyMsg, LabEnv } from '../../api/api.ts';
import type { Log } from './log.ts';

export class Applier {
  commitIndex = 0;
  lastApplied = 0;
  /** A snapshot from the leader that has not been sent to the service yet. */
  snapshot: Uint8Array | null = null;
  private isRunning = false;
  private readonly log: Log;
  private readonly applyCh: ApplyCh;
  private readonly env: LabEnv;

  constructor(log: Log, applyCh: ApplyCh, env: LabEnv) {
    this.log = log;
    this.applyCh = applyCh;
    this.env = env;
  }

  /** Called after a restart. The service restores the persisted snapshot by itself. */
  restart(): void {
    this.commitIndex = this.log.lastIncludedIndex;
    this.lastApplied = this.commitIndex;
  }

  /** Raises the commit index. It never decreases, even if a delayed message has a lower one. */
  commit(index: number): void {
    if (index <= this.commitIndex) return;
    this.commitIndex = index;
    this.wake();
  }

  /** Queues a snapshot from the leader. Everything that it covers is committed. */
  install(snapshot: Uint8Array): void {
    this.snapshot = snapshot;
    this.commitIndex = this.log.lastIncludedIndex;
    this.wake();
  }

  wake(): void {
    if (!this.isRunning) this.env.go(() => this.run());
  }

  async run(): Promise<void> {
    this.isRunning = true;
    for (let message = this.next(); message !== null; message = this.next()) {
      await this.applyCh.send(message);
    }
    this.isRunning = false;
  }

  /**
   * Returns the next message: a pending snapshot first, and otherwise the next entry if commitIndex
   * > lastApplied (figure 2, all servers).
   */
  next(): ApplyMsg | null {
    const { log, snapshot } = this;
    if (snapshot !== null) {
      this.snapshot = null;
      this.skip();
      const { lastIncludedIndex: snapshotIndex, lastIncludedTerm: snapshotTerm } = log;
      return { commandValid: false, snapshotValid: true, snapshot, snapshotIndex, snapshotTerm };
    }
    if (this.lastApplied >= this.commitIndex) return null;
    const commandIndex = ++this.lastApplied;
    const { command } = log.entryAt(commandIndex)!;
    return { commandValid: true, command, commandIndex, snapshotValid: false };
  }

  /** Skips the entries that the snapshot covers. They are no longer in the log. */
  skip(): void {
    this.lastApplied = this.log.lastIncludedIndex;
  }
}
