/** A service whose `request` ignores `reads`, on a Raft that serves reads. */
import { expect, test } from '@jest/globals';
import { simulate } from '../api/property/simulate.ts';
import { modernRaft, nondeterministic, replicaOf, type Peer, type Service } from '../index.ts';
import { CALM_CONFIG } from '../sim/schedule/config.ts';

const ids = (step: number) =>
  nondeterministic<number, 'next', number>({
    name: 'rising ids',
    initial: 0,
    nextStates: (last, _input, id = last + 1) => (id > last ? [id] : []),
    request: () => 'next',
    replica: replicaOf({ initial: 0, apply: (last) => [last + step, last + step] }),
  });

function violated(service: object, peer = modernRaft): string | undefined {
  const clients = { ...CALM_CONFIG.clients, readPpm: 500_000 };
  const config = {
    ...CALM_CONFIG,
    peers: 3,
    durationUs: 1e6,
    healAtUs: 1e6,
    clients,
  };
  const schedule = { scenario: 'reads', seed: { high: 0, low: 1 }, config, faults: [] };
  return simulate({ ...peer, service } as Peer, schedule, { failures: null }).violation?.property;
}

test('the service of the manual passes', () => {
  expect(violated(ids(7))).toBeUndefined();
});

test('its wrong answers are still found', () => {
  expect(violated(ids(0))).toBe('Linearizability');
});

test('stale reads of the Raft are still found', () => {
  const stale: typeof modernRaft = {
    ...modernRaft,
    step: (config, state, input) =>
      input.type === 'read'
        ? { state, effects: [{ type: 'readReady', id: input.id, index: 0 }] }
        : modernRaft.step(config, state, input),
  };
  expect(violated(ids(7), stale)).toMatch(/^(Fresh Reads|Read Quorum)$/);
});

const constant = {
  name: 'constant',
  initial: 0,
  apply: () => [0, 0] as const,
  request: () => 'get',
};
const nextStates: Service['nextStates'] = (_state, _input, output = 0) => (output === 0 ? [0] : []);

test.each<[string, Partial<Service>]>([
  ['`request` looks at `reads`', { nextStates, request: ({ reads }) => (reads ? 'get' : 'set') }],
  ['`changes` calls it a read', { nextStates, changes: () => false }],
  ['`apply` keeps the state', {}],
])('the answer to a read is checked if %s', (_, members) => {
  const answering = (output: number) => ({
    ...constant,
    ...members,
    replica: { ...replicaOf(constant), read: () => output },
  });
  expect([violated(answering(0)), violated(answering(1))]).toEqual([undefined, 'Linearizability']);
});
