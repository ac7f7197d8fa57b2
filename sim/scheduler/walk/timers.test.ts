import { expect, test } from '@jest/globals';
import { runTrial } from '../../../campaign/kinds/bugs/trial.ts';
import type { Peer } from '../../../contract/index.ts';
import { raft } from '../../../raft/index.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { macros } from '../../../search/strategies/macros.ts';
import { portfolio } from '../../../search/strategies/portfolio.ts';
import { wrapped } from '../../../test/metamorphic/wrappers.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { CALM_CONFIG } from '../../schedule/config.ts';
import { simulate } from '../../simulate.ts';
import { Moves } from './moves.ts';

/** How often `runOut` picks each timer of a server that has just started. */
function picks(peer: Peer) {
  const world = simulate({ peer, seed: 1, config: CALM_CONFIG, faults: [] });
  const moves = new Moves(world);
  const counts: Record<string, number> = {};
  for (let i = 0; i < 400; i++) {
    const name = world.nodes[1]!.timers.names[moves.runOut(1, false)!.ordinal]!;
    counts[name] = (counts[name] ?? 0) + 1;
  }
  return counts;
}

test('a follower times out by its election timer, whatever other timers it has', () => {
  expect(picks(wrapped(raft, 'ten idle timers', 'renamed timers'))).toEqual({ 'my election': 400 });
});

test('timers without a meaning are chosen equally often', () => {
  const counts = Object.values(picks(wrapped(raft, 'one idle timer', 'undeclared timers')));
  expect(counts).toHaveLength(2);
  expect(Math.min(...counts)).toBeGreaterThan(160);
});

test('a leader whose election timer keeps running still sends heartbeats', () => {
  const peer = wrapped(raft, 'permanent timers');
  const world = simulate({ peer, seed: 1, ...macros.draw({ high: 0, low: 1 }, 3) });
  const leader = () => world.nodes.find(({ view }) => view.role === 'leader');
  while (leader() === undefined && !world.ended) world.runTo(world.position + 1);
  const { id, timers } = leader()!;
  expect(timers.running('election')).toBe('election');
  expect(timers.names[new Moves(world).runOut(id, false)!.ordinal]).toBe('heartbeat');
});

ciTest('the Figure 8 bug is found despite an idle timer', () => {
  const name = 'commit-by-counting';
  const peer = wrapped(scenarioNamed(`bug-${name}`)!.peer, 'one idle timer');
  const conditions = { cap: 2_000_000, peersMin: 5, peersMax: 5, series: 0 };
  const { caught } = runTrial({ name, peer }, portfolio, conditions, {
    oracles: 'all',
    repetition: 0,
  });
  expect(caught?.property).toBe('Commit Own Term');
});
