/**
 * Tells a peer that has awaited a timer, a file or anything else of the host. Virtual time stands still for it, or has gone on
 * without it: either way the moment depends on the machine.
 */
import { codeUnderWay } from '../../sim/peer/purity-guard.ts';

export class HostWaitError extends Error {
  override readonly name = 'HostWaitError';
}

/** Throws if the host has woken the code that calls this, and not the simulation. */
export function checkTurn(): void {
  if (codeUnderWay() !== null) return;
  throw new HostWaitError(
    'awaited a timer, a file or something else of the host; await env.sleep, calls and applyCh.send only, so that runs can be replayed',
  );
}
