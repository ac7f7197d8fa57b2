/** Gives the failure of an earlier campaign the checks of the current one. */
import { scenarioNamed } from '../../../scenarios/index.ts';
import { withCheckChoice, type Scenario } from '../../../scenarios/recipes/scenario.ts';
import { withRules } from '../../../sim/schedule/config.ts';
import { withoutFormerChecks } from '../../failures/deprecated-checks.ts';
import type { RetryRequest } from '../../failures/retry.ts';
import type { StoredFailure } from '../../failures/stored.ts';
import { asSearched, generateRun, type FuzzSpec } from './runs.ts';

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
  return other?.peer === current.peer
    ? asSearched(withCheckChoice(other, spec.rules ?? {}), spec)
    : undefined;
}

export function retryRequest(
  current: Scenario,
  spec: FuzzSpec,
  files: StoredFailure,
  origin: EarlierSeed,
): RetryRequest {
  const { known, baseline, rules = {}, baselineRules = {} } = spec;
  const scenario = earlierScenario(current, spec, origin.scenario);
  return {
    known,
    baseline,
    files: files.map(({ schedule, ...file }) => {
      // A corrected false alarm must not outlast the known failures that have enabled it.
      const own = withoutFormerChecks(schedule.config);
      const config = withRules(withRules(own, baselineRules), rules);
      return { ...file, schedule: { ...schedule, scenario: (scenario ?? current).name, config } };
    }),
    seed: scenario && generateRun(scenario, origin, origin.seed).schedule,
  };
}
