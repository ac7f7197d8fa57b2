/** What the servers of a cluster have stored. It outlives them; what a killed one stores later does not. */
import type { PeerId } from '../../contract/peer.ts';
import { Persister, type OnStore } from '../api/persister.ts';

export class Storage {
  /** By peer id: what a server would find if it started now. */
  private readonly stored: Persister[] = [];

  of(id: PeerId): Persister {
    return (this.stored[id] ??= new Persister());
  }

  /** A server starts, and has this from now on. */
  handTo(id: PeerId, onStore: OnStore): Persister {
    return (this.stored[id] = this.of(id).copy(onStore));
  }

  /** A server is killed. */
  takeFrom(id: PeerId): void {
    this.stored[id] = this.of(id).copy();
  }
}
