/** A recorded run and its file. Running it is a module of its own, which needs nothing of Node: pages do that too. */
import type { Peer } from '../../contract/peer.ts';
import type { HashCheckpoint, ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { expectationOf, type RecordedRun } from './checkpointed-run.ts';
import { originOf } from '../config/under-test.ts';
import { thisEngine } from './version.ts';

export * from './checkpointed-run.ts';

/** The file of a run: its schedule, with what came of it. */
export function fileOfRun(
  peer: Pick<Peer, 'name'>,
  schedule: Schedule,
  run: RecordedRun,
): ScheduleFile {
  return {
    engine: thisEngine(),
    peer: originOf(peer),
    schedule,
    expect: expectationOf(run),
  };
}

/**
 * Where two recordings of one schedule part: between which positions, as far as their checkpoints tell. `after` is the
 * last position known to be equal.
 */
export function firstDifference(
  a: readonly HashCheckpoint[],
  b: readonly HashCheckpoint[],
): { readonly after: number; readonly before: number | null } {
  let after = 0;
  for (let i = 0; i < Math.max(a.length, b.length); i++) {
    const left = a[i];
    const right = b[i];
    if (left === undefined || right === undefined) return { after, before: null };
    if (left[0] !== right[0] || left[1] !== right[1])
      return { after, before: Math.min(left[0], right[0]) };
    after = left[0];
  }
  return { after, before: null };
}
