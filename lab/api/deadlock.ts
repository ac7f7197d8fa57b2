/** Detects a guest whose lock is never released. */
import type { Us } from '../../contract/peer.ts';
import { PlacedError } from '../../lib/source-locations.ts';
import type { Guest } from './guest.ts';

/** No correct server holds its lock for this long, unless it is waiting for an RPC. */
export const DEADLOCK_US: Us = 4_000_000;

/** The groups of goroutines that a message names. */
export const MAX_WAITS = 4;

export class Deadlock extends PlacedError {
  override readonly name = 'deadlock';

  /** `call` is the function of the server that does not return. */
  constructor(call: string, guest: Guest) {
    super([`${call} does not return`, ...guest.waits().slice(0, MAX_WAITS)].join('; '), '');
    // No line of JavaScript is at fault.
    this.stack = `${this.name}: ${this.message}`;
  }
}

export class DeadlockTimer {
  /** When the guest counts as deadlocked, if nothing changes; Infinity if it is not blocked. */
  dueUs: Us = Infinity;

  /** Call after each input. Throws Deadlock. */
  check(guest: Guest, nowUs: Us, hasBooted: boolean, openCalls: number): void {
    if (!guest.isBlocked || openCalls > 0) this.dueUs = Infinity;
    else if (nowUs >= this.dueUs) throw new Deadlock(hasBooted ? 'GetState' : 'Make', guest);
    else this.dueUs = Math.min(this.dueUs, nowUs + DEADLOCK_US);
  }
}
