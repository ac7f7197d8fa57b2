/** Writes the schedule file of a run. */
import type { Peer } from '../../contract/peer.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { writeArtefactTo } from './artefact.ts';
import { decidedRun } from './decided-run.ts';
import { fileOfRun, recordRun } from './recorded-run.ts';

/**
 * Runs `schedule`, writes it with its outcome to `path`, and returns the path. Throws RaftSimError
 * E_WRITE, or E_TIMING as {@link decidedRun} does.
 */
export function saveRun(peer: Peer, schedule: Schedule, path: string): string {
  const run = decidedRun(peer, schedule, recordRun(peer, schedule));
  const text = printScheduleFile(fileOfRun(peer, run.schedule, run.recorded));
  return writeArtefactTo(path, text, 'save');
}
