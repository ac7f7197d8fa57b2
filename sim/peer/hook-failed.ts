/** An invariant of the user's that fails, as the user is told. */
import { RaftSimError } from '../../lib/errors.ts';
import { formatSeed, type Seed } from '../random/choose.ts';
import { describeThrown, thrownAt } from './thrown.ts';

interface FailedHook {
  readonly invariant: string;
  readonly hook: string;
  /** What it threw. */
  readonly cause?: unknown;
}

/** E_INVARIANT, with the line that threw. `position`: the number of the event that it was to judge. */
export function hookFailed(
  { invariant, hook, cause }: FailedHook,
  seed: Seed,
  position: number,
): RaftSimError {
  const place = thrownAt(cause);
  return new RaftSimError('E_INVARIANT', {
    source: `invariant ${invariant}`,
    path: `${hook}, in event ${position} of seed ${formatSeed(seed)}`,
    found: `${describeThrown(cause)}${place === '' ? '' : `, thrown at ${place}`}`,
    expected: 'null, or a finding that its breaches describe',
    cause,
  });
}
