/** Reads the schedule that the `<seed|file>` argument names. */
import { readSchedule, type LoadedSchedule } from '../../project/files/read-schedule.ts';
import type { Expectation } from '../../sim/schedule/file/schedule-file.ts';
import type { RuleFlags } from './rules.ts';
import { applyRuleFlags, drawTarget, type TargetFlags, type TargetRun } from './target.ts';

/** The schedule of a seed or schedule file. Throws E_USAGE, and the errors of `readSchedule`. */
export function resolveSchedule(command: string, target: string, flags: TargetFlags): TargetRun {
  const drawn = drawTarget(command, target, flags);
  if (drawn !== null) return drawn;
  const { file, scenario } = readWithRules(target, flags);
  return { scenario, schedule: file.schedule, source: target };
}

export interface FileWithRules extends LoadedSchedule {
  /** Whether the flags change which invariants are enabled. `file.expect` is null if they do. */
  readonly hasOtherRules: boolean;
  /** The outcome that the file recorded, whatever the flags. */
  readonly recorded: Expectation | null;
}

/** Reads a schedule file and applies the invariant flags. Throws the errors of `readSchedule`. */
export function readWithRules(path: string, flags: RuleFlags): FileWithRules {
  const { file, scenario } = readSchedule(path);
  const schedule = applyRuleFlags(file.schedule, flags);
  const recorded = file.expect;
  if (schedule === file.schedule) return { file, scenario, hasOtherRules: false, recorded };
  return { file: { ...file, schedule, expect: null }, scenario, hasOtherRules: true, recorded };
}
