/**
 * Tracks which log indices become durable with which write.
 *
 * Pending writes are run-length encoded, oldest first. A run stands for `count` writes with
 * consecutive tokens, each of which reaches one index further; a leader's proposals form one long
 * run. A write that is overwritten before it is durable must not count for its replacement, so
 * truncation shortens the runs.
 */
import type { WriteToken } from '../../contract/peer.ts';

interface Run {
  /** The last write of the run, and the last index that it stored. */
  readonly token: WriteToken;
  readonly index: number;
  readonly count: number;
}

export type PendingWrites = readonly Run[];

export const NO_WRITES: PendingWrites = [];

/** Adds the write `token`, which truncates the log after `after` and extends it to `index`. */
export function withWrite(
  pending: PendingWrites,
  token: WriteToken,
  after: number,
  index: number,
): PendingWrites {
  const last = pending.at(-1);
  if (last === undefined) return [{ token, index, count: 1 }];
  if (after < last.index) return [...truncated(pending, after), { token, index, count: 1 }];
  if (after === last.index && index === after + 1 && token === last.token + 1) {
    const extended = pending.slice();
    extended[extended.length - 1] = { token, index, count: last.count + 1 };
    return extended;
  }
  return [...pending, { token, index, count: 1 }];
}

function truncated(pending: PendingWrites, after: number): PendingWrites {
  const kept: Run[] = [];
  for (const run of pending) {
    const excess = Math.max(0, run.index - after);
    const count = Math.max(1, run.count - excess);
    kept.push({ token: run.token - (run.count - count), index: Math.min(run.index, after), count });
  }
  return kept;
}

/** The last index stored by the writes up to `token`; -1 if none of the pending ones is among them. */
export function indexStoredBy(pending: PendingWrites, token: WriteToken): number {
  let index = -1;
  for (const run of pending) {
    if (token <= run.token - run.count) break;
    index = run.index - Math.max(0, run.token - token);
  }
  return index;
}

/** The writes that remain pending when those up to `token` are durable. */
export function withoutWrites(pending: PendingWrites, token: WriteToken): PendingWrites {
  const last = pending.at(-1);
  if (last === undefined || last.token <= token) return NO_WRITES;
  const rest: Run[] = [];
  for (const run of pending) {
    const count = Math.min(run.count, run.token - token);
    if (count > 0) rest.push({ token: run.token, index: run.index, count });
  }
  return rest;
}
