/** Draws whether the servers of a run die in silence. */
import type { Peer } from '../contract/index.ts';
import { Sequence, type Seed } from '../sim/random/choose.ts';
import type { GeneratedSchedule } from '../sim/schedule/schedule.ts';

/** Whatever the scenario, half of the runs of an HTTP program have silent servers, unless it opts out. */
export function withSilence(
  { adapterTraits }: Peer,
  seed: Seed,
  run: GeneratedSchedule,
): GeneratedSchedule {
  const isSilent =
    adapterTraits?.http?.silentServers === true &&
    new Sequence(seed, 'silent servers').chance(500_000);
  return isSilent ? { ...run, config: { ...run.config, silentServers: true } } : run;
}
