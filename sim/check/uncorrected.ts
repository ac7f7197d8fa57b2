/** The rule that undoes the corrections of 0.14.0. Known failures and results from before that release enable it. */
import type { RuleChoice } from '../schedule/config.ts';

export const UNCORRECTED = 'Uncorrected Checks';

export function isUncorrected(rules: Pick<RuleChoice, 'with'> | undefined): boolean {
  return rules?.with?.includes(UNCORRECTED) === true;
}
