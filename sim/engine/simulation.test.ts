import { describe, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { raft } from '../../raft/index.ts';
import type { Peer } from '../../contract/peer.ts';
import { logShipping } from '../../test/log-shipping-peer.ts';
import { CALM_CONFIG, type SimulationConfig } from '../schedule/config.ts';
import type { Fault } from '../schedule/fault.ts';
import { drawSwarm, EVERYTHING } from '../faults/swarm.ts';
import { withLost } from '../schedule/lost-for-good.ts';
import { runSchedule } from '../run.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { simulate } from '../simulate.ts';
import { allRules } from '../check/invariants/rules.ts';
import { sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';

const seed = (low: number): { high: number; low: number } => ({ high: 0, low });

function chaos(low: number, peers = 5): Schedule {
  return { scenario: 'chaos', seed: seed(low), ...drawSwarm(seed(low), peers, EVERYTHING) };
}

function calm(config: Partial<SimulationConfig> = {}, faults: readonly Fault[] = []): Schedule {
  return { scenario: 'test', seed: seed(1), config: { ...CALM_CONFIG, ...config }, faults };
}

describe('a fault-free cluster', () => {
  test("elects one leader and commits its client's commands", () => {
    const result = runSchedule(raft, calm());
    expect(result.verdict).toBe('pass');
    expect(result.recovery).toBe('recovered');
    expect(result.answered).toBeGreaterThan(100);
    expect(result.tally.situations['leader-elected']).toBe(1);
    expect(result.simulatedUs).toBe(30_000_000);
  });

  test.each([1, 2, 3, 4, 7, 15])('works with %i servers', (peers) => {
    const result = runSchedule(raft, calm({ peers, durationUs: 5_000_000, healAtUs: 3_000_000 }));
    expect(result).toMatchObject({ verdict: 'pass', recovery: 'recovered' });
    expect(result.answered).toBeGreaterThan(5);
  });
});

describe('determinism', () => {
  ciTest('a schedule takes the same steps each time, even after other runs', () => {
    const first = [1, 2, 3].map((n) => runSchedule(raft, chaos(n)).hash);
    const again = [3, 2, 1].map((n) => runSchedule(raft, chaos(n)).hash).toReversed();
    expect(again).toEqual(first);
    expect(new Set(first).size).toBe(3);
  });

  test('observing a run does not change it', () => {
    let seen = 0;
    const watched = runSchedule(raft, chaos(4), {
      observer: { onEvent: () => seen++, onSend: () => {}, onNote: () => {} },
    });
    const unwatched = runSchedule(raft, chaos(4));
    expect(watched).toEqual(unwatched);
    expect(seen).toBe(unwatched.events);
  });
});

describe('checkpoints', () => {
  ciTest('restoring and resuming reproduces the same run', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 400 }),
        fc.integer({ min: 3, max: 5 }),
        fc.nat(9_000),
        fc.nat(4_000),
        (number, peers, k, n) => {
          const { scenario: _, ...schedule } = chaos(number, peers);
          const simulation = simulate({ peer: raft, ...schedule });
          simulation.runTo(k);
          const saved = simulation.save();
          simulation.runTo(k + n);
          const there = simulation.hash.digest();
          const tally = simulation.tally.report();
          for (let round = 0; round < 2; round++) {
            simulation.restore(saved);
            expect(simulation.position).toBe(Math.min(k, simulation.position));
            simulation.runTo(k + n);
            expect(simulation.hash.digest()).toBe(there);
            expect(simulation.tally.report()).toEqual(tally);
          }
          const fresh = simulate({ peer: raft, ...schedule });
          fresh.runTo(k + n);
          expect(fresh.hash.digest()).toBe(there);
          expect(fresh.checker.save()).toEqual(simulation.checker.save());
        },
      ),
      { numRuns: sized(10) },
    );
  });
});

describe('another protocol with the same peer interface', () => {
  ciTest('log shipping runs, commits and is safe under chaos', () => {
    for (let n = 1; n <= sized(5); n++) {
      const { config, faults, ...rest } = chaos(n);
      // Its leader never changes, so it must come back.
      const result = runSchedule(logShipping, {
        ...rest,
        config: withLost({ ...config, clocks: { ratePpm: [] } }, []),
        faults,
      });
      expect(result).toMatchObject({ verdict: 'pass', violation: null, recovery: 'recovered' });
      expect(result.answered).toBeGreaterThan(5);
    }
  });

  test('log shipping is caught when it acknowledges entries that it has not written', () => {
    const hasty: typeof logShipping = {
      ...logShipping,
      step(config, state, input) {
        const result = logShipping.step(config, state, input);
        if (input.type !== 'message' || input.message.type !== 'Ship') return result;
        const length = result.state.log.length;
        return {
          state: result.state,
          effects: [
            ...result.effects.filter((effect) => effect.type !== 'send'),
            { type: 'send', to: 1, message: { type: 'Have', term: 1, length }, requires: 0 },
          ],
        };
      },
    };
    expect(runSchedule(hasty, chaos(1)).violation).toMatchObject({ property: 'Effect Ordering' });
  });
});

describe('the contract', () => {
  type Step = (typeof raft)['step'];
  const broken = (wrap: (step: Step) => Step): Peer => ({ ...raft, step: wrap(raft.step) });

  test('names the entries that a peer forgets without a write', () => {
    let empty: Parameters<Step>[1]['log'] | undefined;
    const forgetful = broken((step) => (config, state, input) => {
      empty ??= state.log;
      if (state.commitIndex < 3) return step(config, state, input);
      return { state: Object.assign({}, state, { log: empty }), effects: [] };
    });
    expect(runSchedule(forgetful, calm()).violation).toMatchObject({
      property: 'Effect Consistency',
      message: expect.stringContaining('dropped entries 1 to '),
    });
  });

  ciTest.each<[string, (step: Step) => Step, RegExp]>([
    [
      'reads the clock',
      (step) => (config, state, input) => {
        if (state.commitIndex > 3) Date.now();
        return step(config, state, input);
      },
      /AmbientNondeterminismError: n\d called Date.now while handling/,
    ],
    [
      'throws',
      (step) => (config, state, input) => {
        if (input.type === 'propose') throw new TypeError('no proposals on Sundays');
        return step(config, state, input);
      },
      /n\d threw TypeError: no proposals on Sundays \(propose\)/,
    ],
    [
      'recurses without end',
      (step) =>
        function again(config, state, input): ReturnType<Step> {
          return state.commitIndex > 3 ? again(config, state, input) : step(config, state, input);
        },
      /threw RangeError/,
    ],
    [
      'leaves a gap in its log',
      (step) => (config, state, input) => {
        const { state: next, effects } = step(config, state, input);
        return {
          state: next,
          effects: effects.map((effect) =>
            effect.type === 'appendEntries' ? { ...effect, after: effect.after + 1 } : effect,
          ),
        };
      },
      /wrote entries after index \d+, but its log covers/,
    ],
    [
      'asks for a timer in the past',
      (step) => (config, state, input) => {
        const { state: next, effects } = step(config, state, input);
        return {
          state: next,
          effects: effects.map((effect) =>
            effect.type === 'setTimer' ? { ...effect, minUs: -1_000 } : effect,
          ),
        };
      },
      /asked for timer '\w+' within -1000\.\.\d+ us/,
    ],
    [
      'waits for a write that it has not issued',
      (step) => (config, state, input) => {
        const { state: next, effects } = step(config, state, input);
        return {
          state: next,
          effects: effects.map((effect) =>
            effect.type === 'send' ? { ...effect, requires: 1_000_000 } : effect,
          ),
        };
      },
      /sent a message that waits for write 1000000, which it has not issued/,
    ],
    [
      'numbers its writes backwards',
      (step) => (config, state, input) => {
        const { state: next, effects } = step(config, state, input);
        return {
          state: next,
          effects: effects.map((effect) =>
            effect.type === 'appendEntries' ? { ...effect, token: 0 } : effect,
          ),
        };
      },
      /numbered a write 0 after write \d+/,
    ],
    [
      'answers with no effects at all',
      (step) => (config, state, input) => ({
        ...step(config, state, input),
        effects: undefined as never,
      }),
      /returned a malformed value \(\w+\) at step, effects: found nothing/,
    ],
    [
      'sets ever new timers',
      (step) => (config, state, input) => {
        const { state: next, effects } = step(config, state, input);
        const set = (_: unknown, i: number) =>
          ({
            type: 'setTimer',
            timer: `t${state.lastToken}.${i}`,
            minUs: 9_000,
            maxUs: 9_000,
          }) as const;
        return { state: next, effects: [...effects, ...Array.from({ length: 40 }, set)] };
      },
      /has set more than 512 different timers/,
    ],
  ])('is violated by a peer that %s', (_, wrap, message) => {
    const { violation } = runSchedule(broken(wrap), calm());
    expect(violation).toMatchObject({ property: 'Peer Contract', kind: 'contract' });
    expect(violation!.message).toMatch(message);
    // The run cannot continue meaningfully, whichever invariants are enabled.
    const without = allRules().map(({ name }) => name);
    expect(runSchedule(broken(wrap), calm({ without })).violation).toEqual(violation);
  });

  test.each<[unknown, string]>([
    [{ term: Number.NaN }, '{"term":NaN}'],
    [{ term: 1, match: -1 }, '{"term":1,"match":-1}'],
  ])('is violated by messages that claim %j', (claims, text) => {
    const peer = { ...raft, claims: () => claims } as Peer;
    const { violation } = runSchedule(peer, calm());
    expect(violation).toMatchObject({ property: 'Peer Contract', code: 'claimed-nonsense' });
    expect(violation!.message).toContain(`found ${text}, expected null`);
  });

  test('use of randomness or the clock is also caught outside step', () => {
    const views: Peer = { ...raft, view: (state) => (Math.random(), state) as never };
    expect(runSchedule(views, calm()).violation?.message).toMatch(/n1 called Math.random/);
    const digests: typeof raft = { ...raft, digest: () => Date.now() };
    expect(runSchedule(digests, calm()).violation?.message).toMatch(/Date.now/);
  });

  test('a peer that mutates its state is detected when everything is frozen', () => {
    const mutating = broken((step) => (config, state, input) => {
      const { state: next, effects } = step(config, state, input);
      return { state: Object.assign(state, next), effects };
    });
    expect(runSchedule(mutating, calm(), { strict: true }).violation).toMatchObject({
      property: 'Peer Contract',
      message: expect.stringContaining(
        "threw FrozenError: it changed the field 'term' of a state,",
      ),
    });
  });

  test.each([
    ['grows', (votes: number[]) => votes.push(1), "the field '2'"],
    ['shrinks', (votes: number[]) => votes.pop(), "the field '1'"],
    ['is sorted', (votes: number[]) => votes.sort((a, b) => b - a), "the field '0'"],
  ])('a list in a state that %s is reported with its path', (_, change, field) => {
    const changing = broken((step) => (config, state, input) => {
      const { state: next, effects } = step(config, state, input);
      const { list = [1, 2] } = state as { readonly list?: number[] };
      if (Object.isFrozen(list)) change(list);
      return { state: { ...next, list }, effects };
    });
    const { violation } = runSchedule(changing, calm(), { strict: true });
    expect(violation?.message).toContain(`it changed ${field} of a state, message or entry`);
  });

  test('other errors are left unchanged', () => {
    const failing = broken(() => () => {
      throw new TypeError('x is not a function');
    });
    const { violation } = runSchedule(failing, calm(), { strict: true });
    expect(violation?.message).toContain('threw TypeError: x is not a function');
  });

  ciTest('freezing changes nothing for a pure peer', () => {
    for (let n = 1; n <= sized(2); n++) {
      expect(runSchedule(raft, chaos(n), { strict: true })).toEqual(runSchedule(raft, chaos(n)));
    }
  });

  test("the test runner's use of the clock is not reported", () => {
    runSchedule(raft, calm({ durationUs: 1_000_000, healAtUs: 1_000_000 }));
    expect(Date.now()).toBeGreaterThan(0);
    expect(Math.random()).toBeLessThan(1);
  });
});

describe('limits', () => {
  ciTest('stop a message storm long before memory runs out', () => {
    // Each received message triggers two more.
    const breeding: typeof raft = {
      ...raft,
      step(config, state, input) {
        if (input.type !== 'message') return raft.step(config, state, input);
        const { from: to, message } = input;
        const answer = { type: 'send', to, message, requires: 0 } as const;
        return { state, effects: [answer, answer] };
      },
    };
    const { limit } = runSchedule(breeding, calm({ checks: 'end-to-end' }));
    expect(limit?.message).toContain('repeated one exchange');
    // A flood that repeats no exchange ends with the size of the queue.
    const flooding: typeof raft = {
      ...breeding,
      step(config, state, input) {
        if (input.type !== 'message') return raft.step(config, state, input);
        const sends = config.peers.filter((to) => to !== config.id);
        const { message } = input;
        return { state, effects: sends.map((to) => ({ type: 'send', to, message, requires: 0 })) };
      },
      claims: () => null,
    };
    const result = runSchedule(flooding, calm({ checks: 'end-to-end' }));
    expect(result).toMatchObject({ verdict: 'limit', limit: { code: 'pending' } });
    expect(result.events).toBeLessThan(1_000_000);
  });

  const zeno: typeof raft = {
    ...raft,
    step: (config, state, input) => {
      const { state: next, effects } = raft.step(config, state, input);
      const again = { type: 'setTimer', timer: 'again', minUs: 0, maxUs: 0 } as const;
      return { state: next, effects: [...effects, again] };
    },
  };

  test('end a run without a verdict when time stops advancing', () => {
    const result = runSchedule(zeno, calm());
    expect(result).toMatchObject({ verdict: 'limit', limit: { code: 'zeno' } });
  });

  test('end a run without a verdict when it has too many events', () => {
    const limits = { maxEvents: 500, maxEventsPerInstant: 100 };
    expect(runSchedule(raft, calm({ limits }))).toMatchObject({
      verdict: 'limit',
      events: 500,
      limit: { code: 'events' },
    });
  });
});

test('messages on clogged links count towards the limit of pending events', () => {
  const simulation = simulate({ peer: raft, ...calm() });
  jest.spyOn(simulation.network, 'waiting', 'get').mockReturnValue(200_000);
  simulation.runTo(1);
  expect(simulation.limit?.code).toBe('pending');
});

test('a server whose disk is about to fail may take a step without effects', () => {
  const peer = {
    ...raft,
    adapterTraits: { diskFaults: { errors: true } },
    step: (_config, state) => ({ state, effects: [] }),
  };
  const simulation = simulate({ peer, ...calm() });
  const fault = { kind: 'write', code: 'EIO', after: 0, count: 1, keptPercent: 0 };
  simulation.intervene({ kind: 'fail-disk', node: 1, fault });
  simulation.intervene({ kind: 'propose', node: 1, command: 'x' });
  expect(simulation.violation).toBeNull();
  expect(simulation.nodes[1]).toMatchObject({ up: true, steps: 1, disk: { fault } });
});

test.each([true, false])(
  'a peer without a design follows `uniqueIds: %p` of its run',
  (uniqueIds) => {
    const { nodes } = simulate({ peer: raft, ...calm(uniqueIds ? { uniqueIds } : {}) });
    expect(nodes[1].design['unique-ids']).toBe(uniqueIds);
  },
);

test.each([
  [[], [2, 4]],
  [['single-writes'], [1, 2, 3, 4]],
  [['grouped-writes'], [4]],
])(
  'with the freedoms %j, two steps of two writes each are confirmed as %j',
  (freedoms, expected) => {
    const confirmed = [];
    const peer = {
      ...raft,
      step(_config, state, { type, token, command = [] }) {
        if (type === 'persisted') confirmed.push(token);
        const effects = command.map((each) => ({
          type: 'saveHardState',
          token: each,
          term: 0,
          votedFor: 0,
        }));
        return { state, effects };
      },
    };
    const clients = { ...CALM_CONFIG.clients, count: 0 };
    const simulation = simulate({ peer, ...calm({ freedoms, clients }) });
    simulation.intervene({ kind: 'propose', node: 1, command: [1, 2] });
    simulation.intervene({ kind: 'propose', node: 1, command: [3, 4] });
    simulation.runTo(6);
    expect([simulation.violation, confirmed]).toEqual([null, expected]);
  },
);

test("an invariant can read a server's own state", () => {
  const simulation = simulate({ peer: raft, ...calm() });
  expect(simulation.stateOf(2)).toBe(simulation.nodes[2].state);
});
