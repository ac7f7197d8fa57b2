/** The name, version and semantics of this engine, as stored files record them. */
import { ENGINE_SEMANTICS, type ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { packageVersion } from './package-version.ts';

/** What files say of who wrote them. */
export function thisEngine(): ScheduleFile['engine'] {
  return { name: 'raft-sim', version: packageVersion(), semantics: ENGINE_SEMANTICS };
}
