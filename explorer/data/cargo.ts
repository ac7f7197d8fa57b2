/** What a page's engine is given beside code. Plain data. */
import type { ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { RunData } from './run-data.ts';

export interface Cargo extends Omit<ScheduleFile, 'expect'> {
  /** Command lines that open the schedule file of a branch. */
  readonly commands: RunData['commands'];
}
