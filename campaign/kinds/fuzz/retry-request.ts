/** Gives the failure of an earlier campaign the checks of the current one. */
import { scenarioNamed } from '../../../scenarios/index.ts';
import { withCheckChoice, type Scenario } from '../../../scenarios/recipes/scenario.ts';
import { withRules } from '../../../sim/schedule/config.ts';
import type { RetryRequest } from '../../failures/retry.ts';
import type { StoredFailure } from '../../failures/stored.ts';
import { generateRun, type FuzzSpec } from './runs.ts';

/** A seed, with the options that give it its run. */
export interface EarlierSeed extends Pick<FuzzSpec, 'scenario' | 'peersMin' | 'peersMax'> {
  readonly seed: bigint;
}

/** Returns the scenario `name` with the checks of `spec`, or undefined if it does not run the peer of `current`. */
export function earlierScenario(
  current: Scenario,
  spec: FuzzSpec,
  name: string,
): Scenario | undefined {
  const other = name === current.name ? current : scenarioNamed(name);
  return other?.peer === current.peer ? withCheckChoice(other, spec.rules ?? {}) : undefined;
}

export function retryRequest(
  current: Scenario,
  spec: FuzzSpec,
  files: StoredFailure,
  origin: EarlierSeed,
): RetryRequest {
  const { known, baseline, rules = {} } = spec;
  const scenario = earlierScenario(current, spec, origin.scenario);
  // A file keeps the number of its scenario, because its seed may give another run with today's.
  const name = scenario === undefined ? current.name : origin.scenario;
  return {
    known,
    baseline,
    files: files.map(({ schedule, ...file }) => {
      const config = withRules(schedule.config, rules);
      return { ...file, schedule: { ...schedule, scenario: name, config } };
    }),
    seed: scenario && generateRun(scenario, origin, origin.seed).schedule,
  };
}
