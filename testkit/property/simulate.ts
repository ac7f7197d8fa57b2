/** Runs a schedule for a test, and keeps what is needed to tell the story if it fails. */
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import { runToEnd, summarise, type RunResult } from '../../sim/run.ts';
import type { RuleChoice } from '../../sim/schedule/config.ts';
import { withRules } from '../../sim/schedule/rule-choice.ts';
import type { Schedule, ScheduleLike } from '../../sim/schedule/schedule.ts';
import { tell, type TellOptions } from './tell.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { scheduleOf } from '../../sim/schedule/arguments.ts';

/**
 * `checks`, `without` and `with` choose the rules that watch, on top of what the schedule says (see `RuleChoice`). `strict` freezes whatever crosses the seam between peer and world, so that a peer that changes a state or a message in
 * place is found out (a run takes about twice as long); `invariants` are the properties to check, by default all.
 */
export type SimulateOptions = TellOptions & RuleChoice;

/** The outcome of a run. Plain data as any RunResult; the further members are not enumerable. */
export interface SimulatedRun extends RunResult {
  readonly schedule: Schedule;
  /** What the peer threw, if it did. */
  readonly thrown: unknown;
  /** What happened, line by line. Runs the schedule once more, so ask only for what will be read. */
  story(): readonly string[];
}

/** Runs `schedule` with `peer` to its end, or to the first violation. Deterministic; throws only on errors of the simulator. */
export function simulate<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  givenSchedule: ScheduleLike,
  options: SimulateOptions = {},
): SimulatedRun {
  argumentsOf('simulate').object('options', options);
  const given = scheduleOf(givenSchedule, 'simulate');
  const { invariants, strict } = options;
  const config = withRules(given.config, options);
  const schedule = config === given.config ? given : { ...given, config };
  const simulation = runToEnd(peer, schedule, {
    strict,
    ...(invariants === undefined ? {} : { invariants }),
  });
  return Object.defineProperties(summarise(simulation), {
    schedule: { value: schedule },
    thrown: { value: simulation.thrown },
    story: { value: () => tell(peer, schedule, { invariants, strict }) },
  }) as SimulatedRun;
}

/** Whether a result is one of {@link simulate}, and not of a bare runSchedule. */
export function hasStory(result: RunResult): result is SimulatedRun {
  return 'story' in result && typeof result.story === 'function';
}
