/** The requests of clients and operators that a library's server has not answered. */
import type { Effect, PeerId, RequestId } from '../../contract/index.ts';
import type { Batch } from './wire.ts';

/** A library may leave a request open for ever, but the simulator expects an answer. */
const PATIENCE = { timeouts: 2, steps: 150 };

interface Open {
  readonly id: RequestId;
  readonly isRead: boolean;
  /** The server's time, in election timeouts, and its number of steps at the request. */
  readonly time: number;
  readonly step: number;
}

export class Requests {
  /** The handle of the membership change whose call has not returned, or 0. */
  change = 0;
  private readonly open = new Map<number, Open>();

  get isEmpty(): boolean {
    return this.open.size === 0;
  }

  has(id: RequestId, isRead: boolean): boolean {
    for (const each of this.open.values())
      if (each.id === id && each.isRead === isRead) return true;
    return false;
  }

  add(handle: number, request: Open): void {
    this.open.set(handle, request);
  }

  /** Accepts the requests whose entries a leader of `term` has stored. */
  stored(
    { first, entries }: Batch,
    handles: readonly number[],
    term: number,
    effects: Effect<never>[],
  ): void {
    for (const [i, entry] of entries.entries()) {
      if (entry.term !== term) continue;
      const id = this.close(entry.kind === 'config' ? this.change : handles[i]!);
      if (id !== undefined) effects.push({ type: 'proposalAccepted', id, index: first + i, term });
    }
  }

  ready(handle: number, index: number, effects: Effect<never>[]): void {
    const id = this.close(handle);
    if (id !== undefined) effects.push({ type: 'readReady', id, index });
  }

  drop(handle: number, leader: PeerId, effects: Effect<never>[]): void {
    const id = this.close(handle);
    if (id !== undefined) effects.push({ type: 'requestDropped', id, leader });
  }

  /** Drops the requests that have been open for too long. */
  expire(time: number, step: number, leader: PeerId, effects: Effect<never>[]): void {
    if (this.open.size === 0) return;
    for (const [handle, each] of this.open) {
      if (time - each.time > PATIENCE.timeouts || step - each.step > PATIENCE.steps)
        this.drop(handle, leader, effects);
    }
  }

  private close(handle: number): RequestId | undefined {
    const id = this.open.get(handle)?.id;
    this.open.delete(handle);
    return id;
  }
}
