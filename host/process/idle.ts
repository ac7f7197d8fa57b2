/**
 * Stops the processes of a peer that is no longer used. A peer is not told when a campaign ends, and
 * the process that ran it, such as a test runner or an editor's server, may live much longer.
 */
import type { ProgramPool } from '../lines/program-pool.ts';

/** A pool is released after one to two such intervals without a step. */
const INTERVAL_MS = 2_000;

/** The pools that may have running processes. */
const pools = new Set<ProgramPool>();
let timer: NodeJS.Timeout | undefined;

/** Starts the timer. Call it outside of a step, in which the purity guard forbids timers. */
export function startIdleTimer(): void {
  timer ??= setInterval(releaseIdle, INTERVAL_MS).unref();
}

/** Releases `pool` once it is idle. Call it whenever the pool starts a process. */
export function releaseWhenIdle(pool: ProgramPool): void {
  pools.add(pool);
}

/** Releases the pools that have not been used since the previous call. */
export function releaseIdle(): void {
  for (const pool of pools) {
    if (pool.isUsed) pool.isUsed = false;
    else {
      pool.release();
      pools.delete(pool);
    }
  }
}
