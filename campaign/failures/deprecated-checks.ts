/**
 * Release 0.14.0 has relaxed three checks, and excuses a failure after a joining server's disk was emptied. A
 * real bug may begin with a step that is now allowed, and then fails in a way that older known failures do not
 * cover. A campaign therefore keeps the checks with which its known failures were found.
 */
import { CORRECTED_IN_0_14, precedesVersion } from '../../project/files/corrections.ts';
import { isUncorrected, UNCORRECTED } from '../../sim/check/uncorrected.ts';
import { EMPTIED_JOINER } from '../../sim/check/violation.ts';
import type { RunOutcome } from '../../sim/run.ts';
import { withRules, type RuleChoice } from '../../sim/schedule/config.ts';
import type { ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';

export const FORMER_CHECKS = { with: [UNCORRECTED] } as const satisfies RuleChoice;

/** Whether failures that `version` has stored depend on the rule. `checks` lists those that they violate. */
export function needsFormerChecks(version: string, checks: readonly string[]): boolean {
  return (
    checks.includes(UNCORRECTED) ||
    (precedesVersion(version, '0.14.0') &&
      CORRECTED_IN_0_14.some(({ name }) => checks.includes(name)))
  );
}

/** Gives a known file the rule if it needs it. `run` is its run without that. */
export function withFormerChecks(file: ScheduleFile, run: RunOutcome): ScheduleFile {
  const { engine, expect, schedule } = file;
  const isExcused =
    precedesVersion(engine.version, '0.14.0') &&
    run.expected?.notes?.some(({ code }) => code === EMPTIED_JOINER) === true;
  return isExcused || needsFormerChecks(engine.version, [expect?.property ?? ''])
    ? { ...file, schedule: { ...schedule, config: withRules(schedule.config, FORMER_CHECKS) } }
    : file;
}

/** Lists the rule with the checks of a failure that was found with it, so that the report can serve as a baseline. */
export function markFormerChecks(
  checks: readonly string[],
  rules: RuleChoice | undefined,
): readonly string[] {
  return isUncorrected(rules) && checks.length > 0 ? [...checks, UNCORRECTED] : checks;
}
