import { packageVersion } from '../../lib/node/package-version.ts';
import type { ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { ENGINE_SEMANTICS } from '../../sim/schedule/file/semantics.ts';

/** The name, version and semantics of this engine, as stored files record them. */
export function thisEngine(): ScheduleFile['engine'] {
  return { name: 'raft-sim', version: packageVersion(), semantics: ENGINE_SEMANTICS };
}
