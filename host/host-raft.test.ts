/** Simulates a class that uses timers and promises and is unaware of the simulator. */
import { describe, expect, test } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Peer } from '../contract/index.ts';
import { Session } from '../debugger/session.ts';
import { Recording } from '../record/recording.ts';
import { strategyNamed } from '../search/strategies/index.ts';
import { runSchedule, type RunResult } from '../sim/run.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { simulate } from '../sim/simulate.ts';
import { toDecisions } from '../sim/to-decisions.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { sized } from '../test/tier.ts';
import { hostRaft } from './index.ts';
import { ciTest } from '../test/tiered-test.ts';
import { hideWarnings } from '../test/expected-warnings.ts';

hideWarnings('RAFT_SIM_STORES_NOTHING');

const SEEDS = sized(3);

async function hosted(glue: string): Promise<Peer> {
  const entry = new URL(`../test/guests/${glue}.ts`, import.meta.url);
  return hostRaft({ entry, name: 'timed-raft' });
}

function drawn(strategy: string, low: number): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'hosted', seed, ...strategyNamed(strategy)!.draw(seed, 3 + (low % 3)) };
}

function runs(peer: Peer, strategy: string): RunResult[] {
  return Array.from({ length: SEEDS }, (_, i) => runSchedule(peer, drawn(strategy, i + 1)));
}

describe('a class that uses timers and promises', () => {
  ciTest.each(['timed', 'portfolio'])(
    'elects, commits and recovers without a violation: %s',
    async (strategy) => {
      const results = runs(await hosted('glue'), strategy);
      expect(results.map(({ violation }) => violation?.message ?? null)).toEqual(
        results.map(() => null),
      );
      const committed = results.reduce((sum, each) => sum + each.committed, 0);
      expect(committed).toBeGreaterThan(SEEDS);
    },
  );

  ciTest('is deterministic and replays as decisions', async () => {
    const peer = await hosted('glue');
    const schedule = drawn('uniform', 3);
    const { hash } = runSchedule(peer, schedule);
    expect(runSchedule(await hosted('glue'), schedule, { strict: true }).hash).toBe(hash);
    expect(runSchedule(peer, toDecisions(peer, schedule).schedule).hash).toBe(hash);
  });

  ciTest('can be rewound and branched', async () => {
    const peer = await hosted('glue');
    const schedule = drawn('uniform', 3);
    const simulation = simulate({ peer, ...schedule });
    simulation.runTo(100);
    const checkpoint = simulation.save();
    simulation.run();
    const hash = simulation.hash.digest();
    simulation.restore(checkpoint);
    simulation.run();
    expect(simulation.hash.digest()).toBe(hash);
    const { length } = new Recording(peer, schedule);
    const session = new Session(peer, schedule);
    session.seek(length - 5);
    session.seek(40);
    const { recording } = session.inject({ kind: 'crash', node: 1 });
    expect(recording.length).toBeGreaterThan(40);
  });

  ciTest('draws different random numbers each time the same timer fires', async () => {
    const entry = join(temporaryFolder(), 'glue.ts');
    writeFileSync(
      entry,
      `const drawn = new Set();
       export default () => {
         setInterval(() => drawn.add(Math.random()).add(crypto.randomUUID()), 50);
         const show = () => ({ role: 'follower', term: drawn.size });
         return { receive() {}, propose: () => false, show };
       };`,
    );
    const simulation = simulate({ peer: await hostRaft({ entry }), ...drawn('timed', 1) });
    simulation.runTo(1_000);
    expect(simulation.nodes[1]!.view.term).toBeGreaterThan(20);
  });

  ciTest('may expose a term before it has persisted one', async () => {
    const peer = await hosted('standing-glue');
    expect(runSchedule(peer, drawn('timed', 1)).violation).toBeNull();
  });

  ciTest('fails if its adapter persists nothing', async () => {
    const peer = await hosted('forgetful-glue');
    const broken = runs(peer, 'timed').map(({ violation }) => violation?.property);
    expect(broken).toContain('State Machine Safety');
  });

  test('is blamed for unhandled rejections', async () => {
    const [first] = runs(await hosted('failing-glue'), 'timed');
    expect(first!.violation).toMatchObject({
      code: 'threw',
      facts: { error: expect.stringContaining('TypeError: no such thing') },
    });
  });

  test('is rejected with a list of the modules that cannot be bundled', async () => {
    const entry = join(temporaryFolder(), 'adapter.js');
    writeFileSync(
      entry,
      "import 'node:http'; import 'absent'; import 'node:test'; export default 1;",
    );
    await expect(hostRaft({ entry })).rejects.toMatchObject({
      code: 'E_SYNTAX',
      found: expect.stringMatching(/^[^;]*"absent"; [^;]*"test"$/),
    });
  });

  test('can have modules replaced by files or by nothing', async () => {
    const directory = temporaryFolder();
    writeFileSync(join(directory, 'no-fs.ts'), 'export const readFileSync = () => 7;');
    writeFileSync(
      join(directory, 'glue.ts'),
      `import { readFileSync } from 'node:fs';
       import * as net from 'net';
       export default () => ({
         receive() {},
         propose: () => false,
         show: () => ({ role: 'follower', term: net.connect ? 0 : readFileSync() }),
       });`,
    );
    const peer = await hostRaft({
      entry: join(directory, 'glue.ts'),
      stubs: { fs: './no-fs.ts', net: false },
    });
    const simulation = simulate({ peer, ...drawn('uniform', 1) });
    expect(simulation.nodes[1]!.view.term).toBe(7);
  });
});
