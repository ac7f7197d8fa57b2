/**
 * Release 0.14.0 has relaxed three checks, and excuses a failure after a joining server's disk was emptied. A
 * real bug may begin with a step that is now allowed, and then fails in a way that older known failures do not
 * cover. The names of their checks do not tell which are affected: if Snapshot Truth is off, its correction
 * changes what other checks find. All older known failures and results therefore keep the former checks.
 */
import { hadFormerChecks } from '../../project/files/corrections.ts';
import { effectOrdering } from '../../sim/check/invariants/durability.ts';
import { monotoneApplied } from '../../sim/check/invariants/monotone.ts';
import { snapshotTruth } from '../../sim/check/invariants/state-machine.ts';
import { isUncorrected, UNCORRECTED } from '../../sim/check/uncorrected.ts';
import { withRules, type RuleChoice, type SimulationConfig } from '../../sim/schedule/config.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';

export const FORMER_CHECKS = { with: [UNCORRECTED] } as const satisfies RuleChoice;

/** Whether 0.14.0 has relaxed the check with this name. */
export function wasRelaxed(check: string): boolean {
  return [effectOrdering, monotoneApplied, snapshotTruth].some(({ name }) => name === check);
}

export function dropsFormerChecks(rules: RuleChoice | undefined): boolean {
  return rules?.without?.includes(UNCORRECTED) === true;
}

/** Whether the failures of a baseline were found without the corrections. `checks` lists those that they violate. */
export function needsFormerChecks(version: string, checks: readonly string[]): boolean {
  return checks.includes(UNCORRECTED) || (checks.length > 0 && hadFormerChecks(version));
}

export function withFormerChecks(schedule: Schedule): Schedule {
  return { ...schedule, config: withRules(schedule.config, FORMER_CHECKS) };
}

export function withoutFormerChecks(config: SimulationConfig): SimulationConfig {
  const { with: asked = [], ...rest } = config;
  const others = asked.filter((name) => name !== UNCORRECTED);
  return others.length === 0 ? rest : { ...rest, with: others };
}

/** Lists the rule with the checks of a failure that was found with it, so that the report can serve as a baseline. */
export function markFormerChecks(
  checks: readonly string[],
  rules: RuleChoice | undefined,
): readonly string[] {
  return isUncorrected(rules) && checks.length > 0 ? [...checks, UNCORRECTED] : checks;
}
