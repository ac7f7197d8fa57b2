/** A lock with leases and fencing tokens, as a pure state machine. It knows nothing of the simulator. */

export const LEASE_MS = 200;

/** An operation carries its time, because replicas that read their own clocks would disagree. */
export type LockOperation =
  | { readonly f: 'acquire'; readonly nowMs: number }
  | { readonly f: 'renew'; readonly token: number; readonly nowMs: number }
  | { readonly f: 'release' | 'validate'; readonly token: number };

/** `acquire` answers with a token or false, and the others with whether their token is the holder's. */
export type LockAnswer = number | boolean;

export interface Lock {
  /** The last token that was granted. */
  readonly counter: number;
  readonly holder: { readonly token: number; readonly untilMs: number } | null;
}

export const initial: Lock = { counter: 0, holder: null };

export function apply(lock: Lock, operation: LockOperation): [Lock, LockAnswer] {
  if (operation.f === 'acquire') return acquire(lock, operation.nowMs);
  if (operation.f === 'renew') return renew(lock, operation.token, operation.nowMs);
  if (operation.f === 'release') return release(lock, operation.token);
  return [lock, lock.holder?.token === operation.token];
}

/** Returns what a snapshot keeps. */
export function capture({ counter, holder }: Lock): Lock {
  return { counter, holder };
}

function acquire(lock: Lock, nowMs: number): [Lock, LockAnswer] {
  if (lock.holder !== null && nowMs < lock.holder.untilMs) return [lock, false];
  const token = lock.counter + 1;
  return [{ counter: token, holder: { token, untilMs: nowMs + LEASE_MS } }, token];
}

function renew(lock: Lock, token: number, nowMs: number): [Lock, LockAnswer] {
  if (lock.holder === null || lock.holder.token !== token) return [lock, false];
  const untilMs = Math.max(lock.holder.untilMs, nowMs + LEASE_MS);
  return [{ ...lock, holder: { token, untilMs } }, true];
}

function release(lock: Lock, token: number): [Lock, LockAnswer] {
  if (lock.holder?.token !== token) return [lock, false];
  return [{ ...lock, holder: null }, true];
}
