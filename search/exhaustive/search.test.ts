import { describe, expect, test } from '@jest/globals';
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import { raft } from '../../raft/index.ts';
import { doubleVote } from '../../scenarios/bugs/votes.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { parseSeed, Sequence } from '../../sim/random/choose.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { runSchedule } from '../../sim/run.ts';
import { shrink } from '../shrink/shrink.ts';
import { Engine } from './engine.ts';
import { enabledMoves, type Move } from './moves.ts';
import { plainConfig, type SearchOptions } from './options.ts';
import { scheduleOf, type SearchResult } from './search.ts';
import { searchExhaustively } from './testing.ts';
import { keyOf, type State } from './state.ts';
import { leading, sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';

/** The number of pairs of paths that lead to the same state. */
const PAIRS = sized(20);

const BOUNDS = { depth: 6, maxStates: 100_000, crashes: 1, proposals: 1, timeouts: 2 };

function search(
  peer: Peer<never, never> | Peer,
  peers: number,
  options: Partial<SearchOptions> = {},
  world: Parameters<typeof plainConfig>[1] = {},
  checks?: 'end-to-end',
): SearchResult {
  const config = { ...plainConfig(peers, world), checks };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a search needs no more than a peer
  return searchExhaustively(peer as Peer, config, { ...BOUNDS, ...options });
}

describe('a correct core', () => {
  ciTest.each(
    leading(
      [
        [2, { depth: 8 }, {}, [1, 2, 7, 17, 33, 62, 122, 263, 600]],
        [3, {}, {}, [1, 2, 7, 27, 91, 264, 783]],
        [2, { depth: 6, duplicates: true, snapshots: true }, {}, [1, 2, 7, 18, 43, 111, 310]],
        [
          2,
          { depth: 6, promptAtOnce: false },
          { slow: true, noop: false },
          [1, 2, 8, 21, 37, 48, 67],
        ],
        [2, {}, { connected: true }, [1, 3, 14, 42, 105, 188, 303]],
      ],
      1,
    ),
  )('of %d servers violates no invariant: %j %j', (peers, options, world, levels) => {
    const result = search(raft, peers, options, world);
    expect({ verdict: result.verdict, levels: result.levels }).toEqual({
      verdict: 'exhausted',
      levels,
    });
    expect(result.states).toBe(levels.reduce((sum, count) => sum + count, 0));
  });

  test('stops the search at its limit and reports the completed depth', () => {
    const { verdict, deepest, schedule } = search(raft, 3, { depth: 8, maxStates: 200 });
    expect({ verdict, deepest, schedule }).toEqual({ verdict: 'limit', deepest: 4 });
  });
});

describe('double votes', () => {
  const known = { property: 'Vote Once', decisions: 3 };

  test.each([2, 3])('are found among %d servers by a shortest path', (peers) => {
    const { violation, schedule, deepest } = search(doubleVote, peers);
    expect({ property: violation?.property, decisions: schedule?.decisions?.length }).toEqual(
      known,
    );
    expect(deepest).toBe(known.decisions - 1);
    expect(runSchedule(doubleVote, schedule!).violation).toEqual(violation);
  });

  ciTest('lead to two leaders in no fewer steps than the shrinker finds', () => {
    const found = [2, 3].map((peers) => search(doubleVote, peers, {}, {}, 'end-to-end'));
    expect(found.map(({ violation }) => violation?.property)).toEqual([
      'Election Safety',
      'Election Safety',
    ]);
    expect(found.map(({ schedule }) => schedule?.decisions?.length)).toEqual([6, 6]);
    const scenario = scenarioNamed('canary@macros')!;
    const shrunk = [1, 2, 3, 4, 5, 6].flatMap((number) => {
      const seed = parseSeed(String(number))!;
      const drawn = scenario.draw(seed, 3);
      const config = { ...drawn.config, checks: 'end-to-end' as const };
      const schedule = { scenario: scenario.name, seed, ...drawn, config };
      const violation = runSchedule(doubleVote, schedule).violation;
      if (violation?.property !== 'Election Safety') return [];
      return [shrink(scenario.peer, schedule, 600)!.best.decisions.length];
    });
    expect(shrunk.length).toBeGreaterThan(0);
    expect(Math.min(...shrunk)).toBe(6);
  });
});

ciTest('the search is deterministic', () => {
  expect(search(doubleVote, 3)).toEqual(search(doubleVote, 3));
  expect(search(raft, 3)).toEqual(search(raft, 3));
});

ciTest('untouched servers are interchangeable', () => {
  for (const checks of [undefined, 'end-to-end'] as const) {
    const all = search(doubleVote, 3, { interchangeable: false }, {}, checks);
    const some = search(doubleVote, 3, {}, {}, checks);
    expect(some.schedule?.decisions?.length).toBe(all.schedule?.decisions?.length);
    expect(some.violation?.property).toBe(all.violation?.property);
    expect(some.states).toBeLessThan(all.states);
  }
});

test('rejects a peer whose states cannot be compared', () => {
  class Secret {
    readonly #hidden = 1;
    get shown(): number {
      return this.#hidden;
    }
  }
  const peer = {
    ...raft,
    init: (...args: Parameters<typeof raft.init>) => {
      const { state, effects } = raft.init(...args);
      return { state: { ...state, secret: new Secret() }, effects };
    },
  };
  expect(() => search(peer as Peer<never, never>, 2)).toThrow(RaftSimError);
});

describe('merged states', () => {
  const options: SearchOptions = { ...BOUNDS, depth: 9, crashes: 2, proposals: 2, timeouts: 4 };

  ciTest.each([
    ['two leaders', { slow: true }, 'end-to-end', 0],
    ['two votes', {}, undefined, PAIRS / 4],
    ['two votes', { slow: true }, undefined, PAIRS / 12],
    ['two leaders on connections', { slow: true, connected: true }, 'end-to-end', 0],
    ['two votes on connections', { connected: true }, undefined, PAIRS / 12],
  ] as const)('have the same future: %s %j', (_name, world, checks, least) => {
    const { peer } = scenarioNamed('canary')!;
    const config = { ...plainConfig(2, world), checks };
    const engine = new Engine(peer, config, options);
    const messageAt = (number: number) => engine.messages.at(number);
    const outcomeOf = (path: readonly Move[]): unknown => {
      const schedule = scheduleOf(peer, config, path, messageAt);
      const { violation, inapplicable, committed } = runSchedule(peer, schedule);
      return { violation, inapplicable, committed };
    };
    let broken = 0;
    const pairs = pairsOfPaths(engine, options, PAIRS);
    expect(pairs.length).toBe(PAIRS);
    pairs.forEach(([one, other], n) => {
      const draw = new Sequence({ high: 1, low: n }, 'continuation');
      const suffix = walk(engine, draw, one.state, options, 14);
      const left = outcomeOf([...one.path, ...suffix]);
      expect(outcomeOf([...other.path, ...suffix])).toEqual(left);
      if ((left as { violation: unknown }).violation !== null) broken++;
    });
    // Otherwise the test would compare nothing.
    expect(broken).toBeGreaterThanOrEqual(least);
  });
});

ciTest('states that differ only in their recorded history are distinct', () => {
  const options: SearchOptions = { ...BOUNDS, crashes: 2, timeouts: 4, depth: 9 };
  const { peer } = scenarioNamed('bug-wiped-disk')!;
  const engine = new Engine(peer, { ...plainConfig(2), checks: 'end-to-end' }, options);
  const { state: initial } = engine.initial();
  const pasts = new Map<string, string>();
  let apart = 0;
  for (let run = 0; apart === 0 && run < 1_500; run++) {
    let state = initial;
    for (const move of walk(engine, new Sequence({ high: 3, low: run }, 'p'), state, options, 9)) {
      state = engine.after(state, move).state;
      const present = JSON.stringify({ ...state, ledger: 0 });
      const key = keyOf(state);
      if ((pasts.get(present) ?? key) !== key) apart++;
      pasts.set(present, key);
    }
  }
  expect(apart).toBeGreaterThan(0);
});

test('states that differ only in which timer outlasts a lease are distinct', () => {
  const set = (timer: string, us: number) =>
    ({ type: 'setTimer', timer, minUs: us, maxUs: us }) as const;
  /** A server that receives a request sets a timer: n1 a long one, n2 a lease. */
  const setting: typeof raft = {
    ...raft,
    name: 'setting',
    init: (config, durable) => ({ ...raft.init(config, durable), effects: [] }),
    step: ({ id }, state) => ({
      state,
      effects: [id === 1 ? set('long', 200_000) : set('lease', 100_000)],
    }),
  };
  const orders = [
    [1, 2],
    [2, 1],
  ];
  const differ = (peer: typeof raft): boolean => {
    const options = { ...BOUNDS, interchangeable: false };
    const engine = new Engine(peer, plainConfig(2), options);
    const { state: initial } = engine.initial();
    const [one, other] = orders.map((order) =>
      order.reduce((state, node) => {
        const { state: after } = engine.after(state, { do: 'propose', node, command: node });
        return after;
      }, initial),
    );
    return keyOf(one!) !== keyOf(other!);
  };
  expect(differ(setting)).toBe(true);
  expect(differ({ ...setting, timer: () => null })).toBe(false);
});

interface Walked {
  readonly path: readonly Move[];
  readonly state: State;
}

/** Pairs of different random paths that lead to the same state without a violation. */
function pairsOfPaths(
  engine: Engine<unknown, PeerMessage>,
  options: SearchOptions,
  count: number,
): [Walked, Walked][] {
  const initial = engine.initial().state;
  const first = new Map<string, Walked>();
  const pairs: [Walked, Walked][] = [];
  for (let run = 0; pairs.length < count && run < 5_000; run++) {
    const draw = new Sequence({ high: 7, low: run }, 'paths');
    const path = walk(engine, draw, initial, options, options.depth);
    const state = path.reduce((before, move) => engine.after(before, move).state, initial);
    const walked = { path, state };
    const earlier = first.get(keyOf(state));
    if (earlier === undefined) first.set(keyOf(state), walked);
    else if (JSON.stringify(earlier.path) !== JSON.stringify(path)) pairs.push([earlier, walked]);
  }
  return pairs;
}

/**
 * Makes random moves from a state. A walk that violates an invariant ends with the violation if it
 * was long enough, otherwise just before it.
 */
function walk(
  engine: Engine<unknown, PeerMessage>,
  draw: Sequence,
  from: State,
  options: SearchOptions,
  length: number,
): Move[] {
  const moves: Move[] = [];
  let state = from;
  while (moves.length < length) {
    const nodes = state.nodes.map((number) => engine.nodes.at(number));
    const messageAt = (number: number) => engine.messages.at(number);
    const possible = enabledMoves(state, nodes, messageAt, options, engine.isConnected);
    if (possible.length === 0) break;
    const move = draw.pick(possible);
    const { state: after, violation } = engine.after(state, move);
    if (violation !== null && length <= options.depth) break;
    moves.push(move);
    if (violation !== null) break;
    state = after;
  }
  return moves;
}
