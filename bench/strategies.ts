/**
 * Measures the time that each strategy spends choosing events. Each walk runs once with its walker,
 * and once with a walker that replays the same choices from a list.
 */
import type { PeerMessage } from '../contract/peer.ts';
import { raft } from '../raft/index.ts';
import { timeoutEvent } from '../sim/scheduler/named-events.ts';
import { EventKind, type SimEvent } from '../sim/node/events.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { simulate } from '../sim/simulate.ts';
import type { Simulation } from '../sim/engine/simulation.ts';
import { allStrategies } from '../search/strategies/index.ts';
import type { Strategy } from '../search/strategies/strategy.ts';
import type { Moves } from '../sim/scheduler/walk/moves.ts';
import type { Walker } from '../sim/scheduler/walk/walker.ts';

const SEEDS = 60;
const ROUNDS = 25;
/** The number of extra seeds that only warm up the JIT. */
const WARM_UP = 20;

type Chosen = readonly SimEvent[];

/** The part of a walk's scheduler that holds its walker. */
interface WalkerHolder {
  walker: Walker;
}

function walkerHolder(simulation: Simulation<unknown, never>): WalkerHolder {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- replaces a private field
  return simulation.queue as unknown as WalkerHolder;
}

/** Replays the choices of an earlier run. Messages stay on their links, which are never read. */
class ReplayWalker implements Walker {
  private readonly chosen: Chosen;
  private at = 0;

  constructor(chosen: Chosen) {
    this.chosen = chosen;
  }

  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    const event = this.chosen[this.at++];
    if (event === undefined) return null;
    moves.made++;
    const timeUs = moves.tick();
    if (event.kind !== EventKind.Timer) return event;
    return timeoutEvent(moves.node(event.node), event.ordinal, timeUs);
  }

  clone(): Walker {
    return new ReplayWalker(this.chosen);
  }
}

function scheduleOf(strategy: Strategy, low: number): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'walk', seed, ...strategy.draw(seed, 5) };
}

/** Returns the events that the walker of `schedule` chooses, in order. */
function chosenBy(schedule: Schedule): Chosen {
  const simulation = simulate({ peer: raft, ...schedule });
  const holder = walkerHolder(simulation as never);
  const { walker } = holder;
  const chosen: SimEvent[] = [];
  holder.walker = {
    next(moves) {
      const event = walker.next(moves);
      if (event !== null) chosen.push(event);
      return event;
    },
    onSend: (event) => walker.onSend?.(event),
    clone: () => walker.clone(),
  };
  simulation.run();
  return chosen;
}

function timed(
  schedule: Schedule,
  chosen: Chosen | null,
): { readonly ms: number; readonly hash: string; readonly events: number } {
  const simulation = simulate({ peer: raft, ...schedule });
  if (chosen !== null) walkerHolder(simulation as never).walker = new ReplayWalker(chosen);
  const start = performance.now();
  simulation.run();
  const ms = performance.now() - start;
  return { ms, hash: simulation.hash.digest(), events: simulation.position };
}

/** Uses the fastest round of each seed. Throws Error if the replay has a different hash. */
function measureCost(strategy: Strategy): void {
  let choosing = 0;
  let replaying = 0;
  let events = 0;
  for (let low = 1; low <= WARM_UP + SEEDS; low++) {
    const schedule = scheduleOf(strategy, low);
    // Some seeds of the portfolio are timed runs, which have no walker.
    if (schedule.walk === undefined) continue;
    const chosen = chosenBy(schedule);
    let on = Infinity;
    let off = Infinity;
    for (let round = 0; round < ROUNDS; round++) {
      const walked = timed(schedule, null);
      const read = timed(schedule, chosen);
      if (walked.hash !== read.hash) {
        throw new Error(`${strategy.name}, seed ${low}: the replay differs from the walk`);
      }
      on = Math.min(on, walked.ms);
      off = Math.min(off, read.ms);
      if (round === 0 && low > WARM_UP) events += walked.events;
    }
    if (low <= WARM_UP) continue;
    choosing += on;
    replaying += off;
  }
  const ns = (ms: number): string => ((ms * 1e6) / events).toFixed(0);
  console.log(
    `| ${strategy.name} | ${(choosing / replaying).toFixed(3)} | ${ns(choosing)} | ${ns(replaying)} | ${events} |`,
  );
}

export function strategyCost(): void {
  console.log(
    '| strategy | choosing / replaying (target 1.15 with coverage) | ns/event, choosing | replaying | events |\n' +
      '| --- | --- | --- | --- | --- |',
  );
  for (const strategy of allStrategies()) if (strategy.name !== 'timed') measureCost(strategy);
}
