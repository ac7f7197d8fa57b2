/** A strategy generates runs from seeds, independently of the peer under test. */
import type { Seed } from '../../sim/random/choose.ts';
import type { GeneratedSchedule } from '../../sim/schedule/schedule.ts';
import type { FaultName } from '../../sim/coverage/tally.ts';

export interface Strategy {
  /** The name on the command line: lower-case letters, digits and dashes. */
  readonly name: string;
  /** One line for lists and reports. */
  readonly description: string;
  /** The faults that a large campaign with this strategy must have applied at least once. */
  readonly faults: readonly FaultName[];
  /** Generates the run for `seed` with `peers` servers. Must be pure. */
  draw(seed: Seed, peers: number): GeneratedSchedule;
}
