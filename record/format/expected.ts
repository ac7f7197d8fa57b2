/** What broke in a run although no peer is to blame, in words. */
import type { Violation } from '../../sim/check/violation.ts';

/** `No Stale Read, as clocks left their stated bounds: n1 answers ...`. */
export function describeExpected({ property, message }: Violation): string {
  return `${property}, as clocks left their stated bounds: ${message}`;
}
