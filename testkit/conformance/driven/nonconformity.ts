/** What a case throws if the peer contradicts it. */
import type { Peer } from '../../../contract/index.ts';
import { simulate } from '../../property/simulate.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';

/**
 * The peer does not do what a case says, although no rule of the simulator is broken. The message ends with what happened last.
 * `schedule` is the run, for `simulate` or for a file that every command reads.
 */
export class Nonconformity extends Error {
  override readonly name = 'Nonconformity';
  declare readonly schedule: Schedule;

  constructor(problem: string, peer: Peer, schedule: Schedule) {
    const story = simulate(peer, schedule).story();
    super([problem, ...story.map((line) => `  ${line}`)].join('\n'));
    // Test runners print enumerable fields, and this one is long.
    Object.defineProperty(this, 'schedule', { value: schedule });
  }
}
