/**
 * The runs that tests need, as schedule files in saved/. A seed would give another run once its generator
 * improves. To add one, shrink a failure or call `toDecisions`, and print it with `printScheduleFile`.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Peer } from '../../contract/index.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import { parseScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';

/** Reads a run. Its file has `name` with hyphens in place of spaces and punctuation. */
export function savedRun(name: string): Schedule {
  const file = `saved/${name.toLowerCase().replaceAll(/\W+/g, '-')}.json`;
  const path = fileURLToPath(new URL(file, import.meta.url));
  return parseScheduleFile(readFileSync(path, 'utf8'), path).schedule;
}

/** Runs `peer` through a saved run, with `changes` to its configuration. */
export function replaySaved(
  peer: Peer,
  name: string,
  changes: Partial<SimulationConfig> = {},
): RunResult {
  const schedule = savedRun(name);
  return runSchedule(peer, { ...schedule, config: { ...schedule.config, ...changes } });
}
