/** Translates a run's durations for a library that counts calls of `Tick()`. */
import type { Effect, PeerConfig, Us } from '../../contract/index.ts';

export const TICK = 'tick';

export interface TickSettings {
  readonly tickUs: Us;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
}

/**
 * A tick lasts the heartbeat interval, or a third of the minimum election timeout if that is shorter.
 * With longer ticks, timeouts would take few distinct values and far exceed the run's, and a correct
 * cluster could miss its deadline for recovery.
 */
function tickUsOf({ heartbeatUs, electionTimeoutMinUs }: PeerConfig): Us {
  return Math.min(heartbeatUs, Math.ceil(electionTimeoutMinUs / 3));
}

export function tickSettings(config: PeerConfig): TickSettings {
  const tickUs = tickUsOf(config);
  const heartbeatTicks = Math.floor(config.heartbeatUs / tickUs);
  // The first tick may follow a reset of the timer at once, so it does not count. Libraries also
  // demand more ticks than a heartbeat has, even in a run whose heartbeats are too rare.
  const electionTicks =
    1 + Math.max(Math.ceil(config.electionTimeoutMinUs / tickUs), heartbeatTicks);
  return { tickUs, electionTicks, heartbeatTicks };
}

/** Sets the tick timer. The first period is random, so that the servers do not tick in phase. */
export function nextTick(config: PeerConfig, isFirst: boolean): Effect {
  const tickUs = tickUsOf(config);
  return { type: 'setTimer', timer: TICK, minUs: isFirst ? 1 : tickUs, maxUs: tickUs };
}

export function isTick(input: { readonly type: string; readonly timer?: string }): boolean {
  return input.type === 'timer' && input.timer === TICK;
}
