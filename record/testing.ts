/** Sample runs for tests. */
import type { Peer } from '../contract/peer.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';

export interface SomeRun {
  readonly peer: Peer;
  readonly schedule: Schedule;
}

/** Generates the run of a seed in a scenario, limited to `most` events. */
export function drawn(scenario: string, low: number, peers = 5, most = Infinity): SomeRun {
  const found = scenarioNamed(scenario);
  if (found === undefined) throw new Error(`no scenario '${scenario}'`);
  const seed = { high: 0, low };
  const { peer } = found;
  const { config, ...rest } = found.draw(seed, peers);
  const maxEvents = Math.min(most, config.limits.maxEvents);
  const limits = { ...config.limits, maxEvents };
  return { peer, schedule: { scenario, seed, ...rest, config: { ...config, limits } } };
}

/** Walks and timed runs, with faults, snapshots and connections, both passing and failing. */
export const SOME_RUNS: readonly (readonly [
  scenario: string,
  seed: number,
  peers: number,
  most: number,
])[] = [
  ['portfolio', 7, 5, Infinity],
  ['bug-double-vote', 3, 5, Infinity],
  ['connections@portfolio', 7, 3, Infinity],
  ['connections', 7, 5, 1_200],
  ['chaos', 7, 5, 1_200],
  ['portfolio', 11, 3, Infinity],
  ['figure-8', 4, 7, 900],
  ['snapshots', 2, 3, Infinity],
];
