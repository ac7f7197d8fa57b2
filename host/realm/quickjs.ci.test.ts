/** The guests of ../host-raft.test.ts in QuickJS: identical runs, and QuickJS-only features. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { sized } from '../../test/tier.ts';
import { hostRaft } from '../index.ts';
import { nightlyTest } from '../../test/tiered-test.ts';

const SEEDS = sized({ check: 2, nightly: 500 });

function hosted(glue: string, engine: 'node' | 'quickjs'): Promise<Peer> {
  const entry = new URL(`../../test/guests/${glue}.ts`, import.meta.url);
  return hostRaft({ entry, name: 'timed-raft', engine });
}

function drawn(strategy: string, low: number, peers: number): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'hosted', seed, ...strategyNamed(strategy)!.draw(seed, peers) };
}

test('runs take the same steps as in a Node realm', async () => {
  const node = await hosted('glue', 'node');
  const quickjs = await hosted('glue', 'quickjs');
  for (let low = 1; low <= SEEDS; low++) {
    const schedule = drawn(low % 4 === 1 ? 'timed' : 'portfolio', low, 3 + (low % 3));
    expect(runSchedule(quickjs, schedule).hash).toBe(runSchedule(node, schedule).hash);
  }
});

nightlyTest("a guest that imports Node's modules takes the same steps too", async () => {
  const node = await hosted('emitting-glue', 'node');
  const quickjs = await hosted('emitting-glue', 'quickjs');
  const schedule = drawn('portfolio', 2, 3);
  const result = runSchedule(node, schedule);
  expect(result).toMatchObject({ verdict: 'pass', committed: expect.any(Number) });
  expect(result.committed).toBeGreaterThan(0);
  expect(runSchedule(quickjs, schedule).hash).toBe(result.hash);
});

nightlyTest('servers share machines when there are more servers than machines', async () => {
  const schedule = drawn('uniform', 2, 9);
  const [node, quickjs] = [await hosted('glue', 'node'), await hosted('glue', 'quickjs')];
  expect(runSchedule(quickjs, schedule).hash).toBe(runSchedule(node, schedule).hash);
});

nightlyTest('a copied state continues like the original', async () => {
  const peer = await hosted('glue', 'quickjs');
  const simulation = simulate({ peer, ...drawn('uniform', 2, 3) });
  simulation.runTo(400);
  const checkpoint = simulation.save();
  simulation.run();
  const hash = simulation.hash.digest();
  simulation.restore(checkpoint);
  expect(simulation.position).toBe(400);
  simulation.run();
  expect(simulation.hash.digest()).toBe(hash);
});

nightlyTest('an infinite step is blamed on its server, at the same event each time', async () => {
  const peer = await hosted('spinning-glue', 'quickjs');
  const schedule = drawn('timed', 1, 3);
  const { violation, hash } = runSchedule(peer, schedule);
  expect(violation).toMatchObject({
    code: 'threw',
    facts: { error: expect.stringContaining('still running') },
  });
  expect(runSchedule(peer, schedule).hash).toBe(hash);
});
