/** Shares the costly cases of the conformance suite among several correct peers. */
import { scaleOf } from '../../../test/tier.ts';
import type { ConformanceCase } from '../cases.ts';

const SHARES = 5;

/**
 * Returns all facts, which take a few steps each, and one of five shares of the cases that take whole runs. With a
 * `SCALE`, it returns all cases.
 */
export function shareOf(cases: readonly ConformanceCase[], share: number): ConformanceCase[] {
  return cases.filter(
    ({ tier }, at) => scaleOf() > 1 || tier === 'facts' || (at + share) % SHARES === 0,
  );
}
