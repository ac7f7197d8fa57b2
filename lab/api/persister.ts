/**
 * The lab's stable storage (Go: `Persister`). It holds two byte strings: the Raft state and the
 * snapshot. Writes are instantaneous and cannot fail. Reads and writes copy their data.
 */
import { argumentsOf } from '../../lib/arguments.ts';

const NOTHING = new Uint8Array();

/** Called after each write. `snapshot` is null if only the Raft state was written. */
export type OnStore = (state: Uint8Array, snapshot: Uint8Array | null) => void;

export class Persister {
  private state = NOTHING;
  private snapshot = NOTHING;
  private readonly onStore: OnStore | null;

  constructor(onStore: OnStore | null = null) {
    if (onStore !== null) argumentsOf('Persister').function('onStore', onStore);
    this.onStore = onStore;
  }

  /** Stores the Raft state and keeps the current snapshot. */
  saveRaftState(state: Uint8Array): void {
    this.state = state.slice();
    this.onStore?.(this.state, null);
  }

  readRaftState(): Uint8Array {
    return this.state.slice();
  }

  /** The size of the Raft state in bytes. The snapshot tests put a limit on it. */
  raftStateSize(): number {
    return this.state.length;
  }

  /** Stores both atomically. */
  saveStateAndSnapshot(state: Uint8Array, snapshot: Uint8Array): void {
    this.state = state.slice();
    this.snapshot = snapshot.slice();
    this.onStore?.(this.state, this.snapshot);
  }

  /** Returns an empty array if no snapshot has been stored. */
  readSnapshot(): Uint8Array {
    return this.snapshot.slice();
  }

  snapshotSize(): number {
    return this.snapshot.length;
  }

  /** Returns an independent persister with the same content. */
  copy(onStore: OnStore | null = null): Persister {
    const copy = new Persister(onStore);
    copy.state = this.state;
    copy.snapshot = this.snapshot;
    return copy;
  }
}
