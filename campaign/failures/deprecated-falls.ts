/**
 * Up to 0.13.0, Monotone Applied also forbade a fall from an installed snapshot. A real bug may begin with that
 * fall, and now violates a later check instead. A campaign therefore keeps the rule Counted Snapshots if its
 * known failures were found with it.
 */
import { precedesVersion } from '../../project/files/corrections.ts';
import { COUNTED_SNAPSHOTS, monotoneApplied } from '../../sim/check/invariants/monotone.ts';
import type { RuleChoice } from '../../sim/schedule/config.ts';

export const STRICT_FALLS = { with: [COUNTED_SNAPSHOTS] } as const satisfies RuleChoice;

/** Whether failures that `version` has stored depend on the rule. `names` has their checks and enabled rules. */
export function needsStrictFalls(
  version: string,
  names: readonly (string | null | undefined)[],
): boolean {
  const hadRule = precedesVersion(version, '0.14.0') || names.includes(COUNTED_SNAPSHOTS);
  return hadRule && names.includes(monotoneApplied.name);
}

export function hasStrictFalls(rules: RuleChoice | undefined): boolean {
  return rules?.with?.includes(COUNTED_SNAPSHOTS) === true;
}

/** Lists the rule with the checks of a failure that was found with it, so that the report can serve as a baseline. */
export function withFallRule(
  checks: readonly string[],
  rules: RuleChoice | undefined,
): readonly string[] {
  return hasStrictFalls(rules) && checks.includes(monotoneApplied.name)
    ? [...checks, COUNTED_SNAPSHOTS]
    : checks;
}
