/**
 * The rule that undoes the corrections of 0.14.0. Known failures and results from before that release enable it.
 * No later correction has such a rule; see project/files/corrections.ts.
 */
import type { ReportNote } from '../../lib/notes.ts';
import type { RuleChoice } from '../schedule/config.ts';
import type { Ledger } from './ledger.ts';
import type { Violation } from './violation.ts';

export const UNCORRECTED = 'Uncorrected Checks';

export function isUncorrected(rules: Pick<RuleChoice, 'with'> | undefined): boolean {
  return rules?.with?.includes(UNCORRECTED) === true;
}

/** The note of a violation that the same step would not have caused without the rule. */
export const ONLY_UNCORRECTED: ReportNote = {
  code: 'uncorrected-checks',
  text: `Only the rule ${UNCORRECTED} makes this a violation: it is a false alarm that 0.14.0 has corrected. Repeat the seed with --without "${UNCORRECTED}", and if that passes, delete any regression or known failure of this run.`,
};

/** Whether `violation` is the use of an entry that the rule alone has not counted as committed. */
export function needsIgnoredCommit(
  { ignoredCommit }: Ledger,
  { code, offence }: Violation,
): boolean {
  const isUncommitted = code === 'uncommitted' || code === 'applied-uncommitted';
  return isUncommitted && (offence?.index ?? Infinity) <= ignoredCommit;
}

export function isOnlyUncorrected(violation: Violation | null): boolean {
  return violation?.notes?.some(({ code }) => code === ONLY_UNCORRECTED.code) === true;
}
