import { expect, test } from '@jest/globals';
import type { Effect, Peer, PeerConfig, StepResult } from '../../contract/index.ts';
import { raft } from '../../raft/index.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { sized } from '../../test/tier.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { isWrite } from '../node/disk.ts';
import { runSchedule } from '../run.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { toDecisions } from '../to-decisions.ts';

const inner: Peer = raft;

/** Tells the built-in Raft at once that its writes are durable, and holds no message back. */
function finishWrites(config: PeerConfig, result: StepResult<unknown>): StepResult<unknown> {
  const effects = result.effects.map((each): Effect =>
    each.type === 'send' ? { ...each, requires: 0 } : each,
  );
  const token = effects.findLast(isWrite)?.token;
  if (token === undefined) return { ...result, effects };
  const next = finishWrites(config, inner.step(config, result.state, { type: 'persisted', token }));
  return { state: next.state, effects: [...effects, ...next.effects] };
}

const undeclared: Peer = {
  ...inner,
  init: (config, durable) => finishWrites(config, inner.init(config, durable)),
  step: (config, state, input) =>
    input.type === 'persisted'
      ? { state, effects: [] }
      : finishWrites(config, inner.step(config, state, input)),
};
const blocking: Peer = { ...undeclared, design: ['blocking-writes'] };

function drawn(strategy: string, low: number): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'test', seed, ...strategyNamed(strategy)!.draw(seed, 1 + (low % 4)) };
}

const SEEDS = Array.from({ length: sized(4, 40) }, (_, i) => i + 1);

test.each(['timed', 'portfolio'])('a synchronous Raft passes only if it blocks: %s', (strategy) => {
  const violations = (peer: Peer): string[] =>
    SEEDS.flatMap((low) => runSchedule(peer, drawn(strategy, low)).violation?.message ?? []);
  expect(violations(blocking)).toEqual([]);
  expect(violations(undeclared)).not.toEqual([]);
});

test('a walk and its decisions have the same hash', () => {
  for (const low of [1, 2, 3]) {
    const schedule = drawn('uniform', low);
    const { hash } = runSchedule(blocking, schedule);
    expect(runSchedule(blocking, toDecisions(blocking, schedule).schedule).hash).toBe(hash);
  }
});

test('a blocked server gets no input, and a crash loses its write', () => {
  const cluster = new Cluster(blocking, { servers: 1 });
  cluster.elect(1);
  const { commitIndex, log } = cluster.view(1);
  cluster.stall(1);
  cluster.propose(1, 'x');
  expect(cluster.view(1).commitIndex).toBe(commitIndex);
  expect(() => cluster.propose(1, 'y')).toThrow('n1 is blocked until its write is durable');
  cluster.crash(1);
  cluster.restart(1);
  expect(cluster.view(1).log.lastIndex).toBe(log.lastIndex);
});

test('a message leaves before the writes that follow it', () => {
  const sendsEarly: Peer = {
    ...blocking,
    step(config, state, input) {
      const result = blocking.step(config, state, input);
      const [hardStates, entries] = ['saveHardState', 'appendEntries'].map((type) =>
        result.effects.filter((each) => each.type === type),
      );
      const rest = result.effects.filter((each) => !isWrite(each));
      return { ...result, effects: [...hardStates!, ...rest, ...entries!] };
    },
  };
  expect(() => new Cluster(sendsEarly).elect(1)).toThrow('Effect Ordering');
});

test('blocking writes cannot fail', () => {
  expect(() => new Cluster({ ...blocking, inputs: ['writeFailed'] })).toThrow('no failed writes');
});
