/**
 * Lets a stored run from before the horizon end where it ended. Those releases guessed at each deadline
 * whether the cluster was still making progress. The guesses only decided when to stop, and every stored
 * result records that.
 */
import { hasBehaviour } from '../../contract/behaviours.ts';
import type { GaveUp, SimulationConfig } from './config.ts';

/** Adds the stored `end` to a run. A recent run, or one that reached no deadline, stays as it is. */
export function givingUpAt<T extends { readonly config: SimulationConfig }>(
  run: T,
  end: GaveUp,
): T {
  const { config } = run;
  const phaseUs = config.durationUs - config.healAtUs;
  if (hasBehaviour(config, 'horizon') || phaseUs <= 0 || (end.timeUs ?? Infinity) < phaseUs)
    return run;
  return { ...run, config: { ...config, gaveUpAt: end } };
}
