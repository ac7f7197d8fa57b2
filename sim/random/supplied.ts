/** What a step was supplied with from the world's side, for whoever repeats it. */
import type { PeerConfig, Us } from '../../contract/index.ts';
import type { StreamKey } from './choose.ts';
import { StepChance } from './step-chance.ts';
import { StepClock } from './step-clock.ts';

export interface Supplied {
  /** By what it drew its random numbers. */
  readonly key: StreamKey;
  /** What the clock said. */
  readonly earliestUs: Us;
}

const NOTHING: Supplied = { key: 0, earliestUs: 0 };

/** What the step under way is supplied with by this configuration. */
export function suppliedBy({ chance, clock }: PeerConfig): Supplied {
  if (chance === undefined && clock === undefined) return NOTHING;
  const key = chance instanceof StepChance ? chance.key : 0;
  return { key, earliestUs: clock?.earliestUs ?? 0 };
}

/** A step is repeated, with the same supplies. */
export function supplyAgain({ chance, clock }: PeerConfig, { key, earliestUs }: Supplied): void {
  if (chance instanceof StepChance) chance.begin(key);
  if (clock instanceof StepClock) clock.repeat(earliestUs);
}
