/**
 * A seed lasts for one release. `adaptive-3` is read as today's scenario, but `adaptive-3:42` names a run
 * that no generator gives any longer. Another run in its place would pass for a repair.
 */
import { describeValue, RaftSimError } from '../../lib/errors.ts';
import { currentName } from '../../scenarios/adaptive.ts';

/** Whether only earlier releases can generate the seeds of the scenario with this name. */
export function isFormerScenario(name: string): boolean {
  return currentName(name) !== name;
}

/** Throws RaftSimError E_USAGE if `scenario`, which the seed token `text` names, is a former one. */
export function requireCurrentSeed(source: string, text: string, scenario: string): void {
  if (!isFormerScenario(scenario)) return;
  throw new RaftSimError('E_USAGE', {
    source,
    found: describeValue(text),
    expected: 'a seed of this release',
    hint: `Only an earlier release generates that run. Give the file of its failure, or search again: ${currentName(scenario)} has replaced ${scenario}.`,
  });
}
