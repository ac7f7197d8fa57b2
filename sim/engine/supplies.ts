/** What a peer is supplied with in each step, because it needs it (`needs` in the contract). */
import type { Chance, Clock, Need, Us } from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import type { StreamKey } from '../random/choose.ts';
import { StepChance, StepClock } from '../random/step-sources.ts';
import { DEFAULT_UNCERTAINTY_US } from '../schedule/clocks.ts';
import type { ClockConfig } from '../schedule/config.ts';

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

/** Refuses a peer whose needs a run cannot meet. */

/**
 * Throws RaftSimError E_USAGE if a peer needs a clock where none decides what happens next (`timed` is false).
 */
export function checkNeeds(
  { name, needs }: { readonly name: string; readonly needs: readonly Need[] },
  timed: boolean,
): void {
  if (timed || !needs.includes('clock')) return;
  throw new RaftSimError('E_USAGE', {
    source: `the peer ${name}`,
    path: 'needs',
    found: "'clock', in a run that goes by an order of events",
    expected: 'a run by the clock, as an order of events tells no time',
    hint: 'Draw runs by the clock, with `--strategy timed` or `drawSwarm`, and replay them as they are. Walks, decisions, shrinking, crash points and the exhaustive search are for peers without a clock.',
  });
}
