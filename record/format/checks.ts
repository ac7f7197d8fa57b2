/** The results of checks, in words. */
import {
  CHECK_STATUSES,
  type CheckResult,
  DISABLED_BY_NAME,
} from '../../sim/check/invariants/catalogue.ts';

/** `24 evaluated, 2 never triggered, 1 disabled (Vote Once), 19 not applicable`. */
export function summariseChecks(checks: readonly CheckResult[]): string {
  if (checks.length === 0) return 'not counted by the version that wrote these results';
  const named = checks
    .filter(({ reason }) => reason === DISABLED_BY_NAME[1])
    .map(({ name }) => name);
  return CHECK_STATUSES.flatMap((status) => {
    const { length } = checks.filter((check) => check.status === status);
    const names =
      status === 'disabled' && named.length > 0
        ? ` (${length > named.length ? 'including ' : ''}${named.join(', ')})`
        : '';
    return length === 0 && status !== 'evaluated' ? [] : [`${length} ${status}${names}`];
  }).join(', ');
}

/** `not applicable: the peer must provide claims`. */
export function describeSkipped({ status, reason }: CheckResult): string {
  return `${status}: ${reason}`;
}
