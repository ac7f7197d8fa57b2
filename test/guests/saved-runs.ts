/**
 * The runs that tests of hosted peers need, as schedule files in runs/. To add one, shrink a failure or
 * call `toDecisions`, and print it with `printScheduleFile`.
 */
import { readFileSync } from 'node:fs';
import type { Peer } from '../../contract/index.ts';
import { resolveSubject } from '../../scenarios/resolve-subject.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import { parseScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';

/** Reads the run `name`, and returns it with the peer that a campaign makes of `given`. */
export function savedRun(
  given: Peer,
  name: string,
): { readonly peer: Peer; readonly schedule: Schedule } {
  const path = `test/guests/runs/${name}.json`;
  const { peer } = resolveSubject({ source: 'test', peer: given });
  return { peer, schedule: parseScheduleFile(readFileSync(path, 'utf8'), path).schedule };
}

/** Runs `given` through the run `name`. */
export function replaySaved(given: Peer, name: string): RunResult {
  const { peer, schedule } = savedRun(given, name);
  return runSchedule(peer, schedule);
}
