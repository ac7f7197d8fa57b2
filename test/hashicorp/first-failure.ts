/** Fuzzes an application in Go, within a test's own process. */
import type { Peer } from '../../contract/index.ts';
import { foundBy } from '../found-seed.ts';
import { drawSeed } from '../../host/class/testing.ts';
import { identityOf } from '../../record/cause/identity.ts';
import { Recording } from '../../record/recording.ts';
import { runSchedule, type RunOutcome } from '../../sim/run.ts';

/** Runs the seeds from `first` to `last` until one fails for another reason than a known defect of the library. */
export function firstFailure(
  given: Peer,
  last: number,
  first = 1,
): { readonly results: readonly RunOutcome[]; readonly failure: Recording | null } {
  const results: RunOutcome[] = [];
  for (let seed = first; seed <= last; seed++) {
    const { peer, schedule } = drawSeed(given, seed);
    const result = runSchedule(peer, schedule);
    const { violation, events } = result;
    results.push(result);
    if (violation && !identityOf(peer, schedule, { violation, events }).startsWith('Known defect'))
      return { results, failure: new Recording(peer, schedule) };
  }
  return { results, failure: null };
}

/** Returns the run of a recorded seed of at most `within`. The situation `name` is that {@link firstFailure} ends there. */
export function foundFailure(name: string, within: number, given: Peer): Recording {
  return foundBy(name, within, (first, last) => {
    const { failure } = firstFailure(given, last, first);
    return failure && { seed: failure.schedule.seed.low, failure };
  }).failure;
}
