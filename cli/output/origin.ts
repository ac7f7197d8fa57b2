/** Names the run of a failure for a reader. */
import { printable } from '../../lib/errors.ts';
import { tokenOf } from '../../sim/random/seed-token.ts';

interface Origin {
  readonly seed: bigint | string;
  readonly regression?: string | null | undefined;
}

/** The `scenario` in the report of the lab's tests. Their seeds belong to a test, and have no token. */
const LAB_TESTS = 'lab';

/** Returns a text such as `seed adaptive-5:18` or `regression two-votes`. */
export function describeOrigin({ seed, regression }: Origin, scenario: string = LAB_TESTS): string {
  if (regression != null) return `regression ${printable(regression)}`;
  return `seed ${scenario === LAB_TESTS ? seed : tokenOf({ scenario, seed })}`;
}
