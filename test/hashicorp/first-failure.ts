/** Fuzzes an application in Go, within a test's own process. */
import type { Peer } from '../../contract/index.ts';
import { drawSeed } from '../../host/class/testing.ts';
import { identityOf } from '../../record/cause/identity.ts';
import { Recording } from '../../record/recording.ts';
import { runSchedule, type RunOutcome } from '../../sim/run.ts';

/** Runs the seeds from 1 until one fails for another reason than a known defect of the library. */
export function firstFailure(
  given: Peer,
  seeds: number,
): { readonly results: readonly RunOutcome[]; readonly failure: Recording | null } {
  const results: RunOutcome[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const { peer, schedule } = drawSeed(given, seed);
    const result = runSchedule(peer, schedule);
    const { violation, events } = result;
    results.push(result);
    if (violation && !identityOf(peer, schedule, { violation, events }).startsWith('Known defect'))
      return { results, failure: new Recording(peer, schedule) };
  }
  return { results, failure: null };
}
