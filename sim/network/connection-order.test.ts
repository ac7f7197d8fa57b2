/** A connection delivers each message in order or breaks, whatever keeps its ends from handling events. */
import { expect, test } from '@jest/globals';
import { onConnections } from '../../scenarios/recipes/connections.ts';
import { told } from '../../test/peers/told.ts';
import { Simulation } from '../engine/simulation.ts';
import { CALM_CONFIG } from '../schedule/config.ts';

const MS = 1_000;

/** Messages take 1 ms, and writes 10 ms. */
const { config } = onConnections({
  config: {
    ...CALM_CONFIG,
    peers: 2,
    durationUs: 100 * MS,
    healAtUs: 100 * MS,
    clients: { ...CALM_CONFIG.clients, count: 0 },
    network: { ...CALM_CONFIG.network, latencyMinUs: MS, latencyMaxUs: MS },
    disk: { ...CALM_CONFIG.disk, writeMinUs: 10 * MS, writeMaxUs: 10 * MS },
  },
  faults: [],
});

/**
 * Runs two servers whose writes block. Each has a plan, which lists its actions by the millisecond: it writes,
 * or sends a number. Returns what each server got and when its plan went on.
 */
function happenings(plans, faults = []) {
  const seen = { 1: [], 2: [] };
  const peer = {
    name: 'planned',
    inputs: ['sendFailed'],
    design: ['blocking-writes'],
    init(own, durable) {
      const times = durable.term === 0 ? Object.keys(plans[own.id] ?? {}) : [];
      const timer = (ms) => ({ type: 'setTimer', timer: ms, minUs: ms * MS, maxUs: ms * MS });
      return { state: told.init(own, durable).state, effects: times.map(timer) };
    },
    step({ id }, state, input) {
      if (input.type === 'message') seen[id].push(`got ${input.message.n}`);
      if (input.type === 'sendFailed') seen[id].push(`failed ${input.message.n}`);
      if (input.type !== 'timer') return { state, effects: [] };
      const effects = plans[id][input.timer].map((n) =>
        n === 'write'
          ? { type: 'saveHardState', token: 1, term: 0, votedFor: 0 }
          : { type: 'send', to: 3 - id, message: { type: 'Number', n }, requires: 0 },
      );
      return { state, effects };
    },
    view: told.view,
  };
  const simulation = new Simulation({ peer, config, faults, seed: 1, invariants: [] });
  simulation.run();
  expect(simulation.violation).toBeNull();
  return seen;
}

const during = (from, to, fault) => ({ atUs: from * MS, forUs: (to - from) * MS, ...fault });

test.each([
  ['a write', []],
  ['a write that outlasts a pause', [during(2, 8, { kind: 'pause', node: 2 })]],
  ['a pause that outlasts a write', [during(2, 20, { kind: 'pause', node: 2 })]],
  [
    'a pause that ends just after a clog',
    [
      during(10, 20, { kind: 'clog', shape: 'link', links: [[1, 2]] }),
      during(2, 20, { kind: 'pause', node: 2 }),
    ],
  ],
])('messages that arrive during %s are delivered in order', (_, faults) => {
  const plans = { 1: { 3: [1], 14: [2], 30: [3] }, 2: { 1: ['write'] } };
  expect(happenings(plans, faults)).toEqual({ 1: [], 2: ['got 1', 'got 2', 'got 3'] });
});

test('a blocked server learns of a break first, and reaches nobody before that', () => {
  const plans = { 1: { 1: [1], 2: ['write', 2], 4: [3] } };
  const restart = during(1.5, 6, { kind: 'crash', node: 2 });
  expect(happenings(plans, [restart])).toEqual({ 1: ['failed 1', 'failed 2'], 2: ['got 3'] });
});

test('a server that crashes before it learns of a break can connect again', () => {
  const plans = { 1: { 1: [1], 5: ['write'] } };
  const faults = [
    during(6, 7, { kind: 'crash', node: 2 }),
    during(8, 9, { kind: 'crash', node: 1 }),
  ];
  expect(happenings(plans, faults)).toEqual({ 1: [], 2: ['got 1', 'got 1'] });
});
