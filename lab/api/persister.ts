/**
 * The lab's stable storage: two byte strings, Raft state and snapshot. Writing takes no time and cannot fail; reads and
 * writes copy. (Go: `Persister`.)
 */
import { argumentsOf } from '../../lib/arguments.ts';

const NOTHING = new Uint8Array();

/** Hears of each write; `snapshot` is null if only Raft state was stored. */
export type OnStore = (state: Uint8Array, snapshot: Uint8Array | null) => void;

export class Persister {
  private state = NOTHING;
  private snapshot = NOTHING;
  private readonly onStore: OnStore | null;

  constructor(onStore: OnStore | null = null) {
    if (onStore !== null) argumentsOf('Persister').function('onStore', onStore);
    this.onStore = onStore;
  }

  /** Stores Raft state and leaves the snapshot alone. */
  saveRaftState(state: Uint8Array): void {
    this.state = state.slice();
    this.onStore?.(this.state, null);
  }

  readRaftState(): Uint8Array {
    return this.state.slice();
  }

  /** Bytes of the stored Raft state; the lab limits them where services take snapshots. */
  raftStateSize(): number {
    return this.state.length;
  }

  /** Stores both in one action: no crash comes between them. */
  saveStateAndSnapshot(state: Uint8Array, snapshot: Uint8Array): void {
    this.state = state.slice();
    this.snapshot = snapshot.slice();
    this.onStore?.(this.state, this.snapshot);
  }

  /** Empty until a snapshot was stored. */
  readSnapshot(): Uint8Array {
    return this.snapshot.slice();
  }

  snapshotSize(): number {
    return this.snapshot.length;
  }

  /** Another persister with the same content; what is written to one does not show in the other. */
  copy(onStore: OnStore | null = null): Persister {
    const copy = new Persister(onStore);
    copy.state = this.state;
    copy.snapshot = this.snapshot;
    return copy;
  }
}
