/**
 * The lab's tests expect the k-th command at index k. No-op and configuration entries are therefore
 * hidden from them, and the indexes that they see count commands only.
 */
import type { LogEntry, LogView } from '../../contract/peer.ts';

export class CommandIndexes {
  /** The applied indexes that hold no command, ascending. All servers agree on them. */
  private readonly hidden: number[] = [];

  get hasHidden(): boolean {
    return this.hidden.length > 0;
  }

  /** Records an applied entry. Returns whether it is a command. */
  noteApplied(index: number, entry: LogEntry): boolean {
    if (isCommand(entry)) return true;
    if (index > (this.hidden.at(-1) ?? 0)) this.hidden.push(index);
    return false;
  }

  /** Returns the number of commands up to `index`, which some server must have applied. */
  ofApplied(index: number): number {
    return index - 1 - this.hidden.findLastIndex((each) => each <= index);
  }

  /** Returns the number of commands up to `index` in the `log` of a server that has applied less. */
  inLog(log: LogView, appliedIndex: number, index: number): number {
    const known = Math.min(index, Math.max(appliedIndex, log.snapshotIndex));
    let count = this.ofApplied(known);
    for (let at = known + 1; at <= index; at++) {
      const entry = log.entryAt(at);
      if (entry === undefined || isCommand(entry)) count++;
    }
    return count;
  }
}

function isCommand({ kind }: LogEntry): boolean {
  return kind !== 'noop' && kind !== 'config';
}
