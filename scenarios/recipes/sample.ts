/**
 * What the runs of a scenario have in common. It is read from the runs themselves, because a user's scenario is
 * only a function of the seed, and a declaration beside that function could contradict it.
 */
import { seedOf } from '../../sim/random/choose.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import type { GeneratedSchedule } from '../../sim/schedule/schedule.ts';
import type { Scenario } from './scenario.ts';

const SAMPLED_SEEDS = 100;

/** The first runs of a scenario, on `sizes` in turn unless it has its own size. Each is drawn when it is read. */
export function* sampleRuns(
  scenario: Scenario,
  sizes: readonly number[] = [3],
): Generator<GeneratedSchedule, void> {
  for (let at = 0; at < SAMPLED_SEEDS; at++)
    yield scenario.draw(seedOf(at + 1), scenario.size ?? sizes[at % sizes.length]!);
}

/** The settings of the first run, which has the same choice of checks as all others. */
export function firstConfig(scenario: Scenario, servers = 3): SimulationConfig {
  return sampleRuns(scenario, [servers]).next().value!.config;
}
