/** Supplies randomness and a clock in each step to peers that declare them in `needs`. */
import type { Need, PeerConfig, Us } from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import type { StreamKey } from '../random/choose.ts';
import { StepRandom, StepClock, StepTime } from '../random/step-sources.ts';
import { DEFAULT_UNCERTAINTY_US } from '../schedule/clocks.ts';
import type { ClockConfig } from '../schedule/config.ts';

export class Supplies {
  /** The members to add to every peer's configuration. */
  readonly members: Pick<PeerConfig, 'chance' | 'clock'>;
  private readonly chance: StepRandom | undefined;
  private readonly clock: StepClock | undefined;
  private readonly shared: StepTime | undefined;
  /** How far the shared clock is ahead of virtual time, because timers have fired early. */
  skippedUs: Us = 0;

  constructor(
    needs: readonly Need[],
    { uncertaintyUs = DEFAULT_UNCERTAINTY_US }: ClockConfig,
    sharesClock = false,
  ) {
    const chance = needs.includes('chance') ? new StepRandom() : undefined;
    const clock = needs.includes('clock') ? new StepClock(uncertaintyUs) : undefined;
    this.chance = chance;
    this.clock = clock;
    this.shared = sharesClock ? new StepTime() : undefined;
    this.members = {
      ...(chance === undefined ? {} : { chance }),
      ...(clock === undefined ? {} : { clock }),
      ...(sharesClock && { sharedClock: this.shared }),
    };
  }

  /** Prepares for a step at `nowUs` that draws from the stream `key`, which `repeats` earlier steps have had. */
  begin(key: StreamKey, nowUs: Us, repeats = 0): void {
    this.chance?.begin(key, repeats);
    this.clock?.begin(key, nowUs);
    this.shared?.begin(nowUs + this.skippedUs);
  }

  /** Ends the step at `nowUs`, and keeps the time by which it has advanced the shared clock. */
  end(nowUs: Us): void {
    if (this.shared !== undefined) this.skippedUs = this.shared.nowUs - nowUs;
  }

  /** Whether the peer may have read a clock in the current step. Only the shared one can tell. */
  get mayKnowTime(): boolean {
    return this.clock !== undefined || this.shared?.isReadInStep === true;
  }

  /** Whether a server has read the shared clock. */
  get isClockRead(): boolean {
    return this.shared?.isRead === true;
  }
}

/** Throws RaftSimError E_USAGE if the peer needs a clock and the run is not timed. */
export function checkNeeds(
  { name, needs }: { readonly name: string; readonly needs: readonly Need[] },
  timed: boolean,
): void {
  if (timed || !needs.includes('clock')) return;
  throw new RaftSimError('E_USAGE', {
    source: `the peer ${name}`,
    path: 'needs',
    found: "'clock', in an untimed run",
    expected: 'a timed run',
    hint: 'Generate timed runs with `--strategy timed` or `drawSwarm`, and replay them unchanged. Walks, decisions without times, crash points and the exhaustive search keep only the order of events, so they do not support peers that need a clock.',
  });
}
