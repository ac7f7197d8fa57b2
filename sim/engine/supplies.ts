/** What a peer is supplied with in each step, because it needs it (`needs` in the contract). */
import type { Chance, Clock, Need, Us } from '../../contract/index.ts';
import type { StreamKey } from '../random/choose.ts';
import { StepChance } from '../random/step-chance.ts';
import { StepClock } from '../random/step-clock.ts';
import type { ClockConfig } from '../schedule/config.ts';
import { DEFAULT_UNCERTAINTY_US } from '../schedule/clocks.ts';

export class Supplies {
  /** Members of the configurations of all peers. */
  readonly members: { readonly chance?: Chance; readonly clock?: Clock };
  private readonly chance: StepChance | undefined;
  private readonly clock: StepClock | undefined;

  constructor(needs: readonly Need[], { uncertaintyUs = DEFAULT_UNCERTAINTY_US }: ClockConfig) {
    const chance = needs.includes('chance') ? new StepChance() : undefined;
    const clock = needs.includes('clock') ? new StepClock(uncertaintyUs) : undefined;
    this.chance = chance;
    this.clock = clock;
    this.members = {
      ...(chance === undefined ? {} : { chance }),
      ...(clock === undefined ? {} : { clock }),
    };
  }

  /** A step begins at `nowUs`, whose draws go by `key`. */
  begin(key: StreamKey, nowUs: Us): void {
    this.chance?.begin(key);
    this.clock?.begin(key, nowUs);
  }
}
