/** A fault in a user's service is blamed on that code and reported with its location. */
import { expect, test } from '@jest/globals';
import type { Service } from '../../contract/index.ts';
import { modernRaft, raft } from '../../raft/index.ts';
import { errorOf } from '../../test/error-of.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import { runSchedule } from '../run.ts';
import { replicaOf, withExpiringSessions } from './sessions.ts';

const right: Service<number> = {
  name: 'counter',
  initial: 0,
  apply: (count) => [count + 1, count],
  request: () => null,
};

function run(service: Partial<Service<number>>, peer = raft) {
  const config = { ...CALM_CONFIG, peers: 3 };
  const schedule = { scenario: 'service', seed: { high: 0, low: 1 }, config, faults: [] };
  return runSchedule({ ...peer, service: { ...right, ...service } }, schedule);
}

const fail = (): never => {
  throw new Error('boom');
};

test.each<readonly [string, Partial<Service<number>>, RegExp]>([
  ['apply throws', { apply: fail }, /^n\d threw Error: boom \(service\), at .*service\.test\.ts:/],
  [
    'nextStates throws',
    { nextStates: fail, replica: replicaOf(right) },
    /^n\d threw Error: boom \(service\), at /,
  ],
  ['remember throws', { remember: fail }, /^n\d threw Error: boom \(service\), at /],
  ['request throws', { request: fail }, /^n\d threw Error: boom \(request\), at /],
  [
    'apply returns a state only',
    { apply: ((count: number) => count) as never },
    /expected a list of two/,
  ],
  ['the clock is read', { apply: (count) => [count, Date.now()] }, /n\d called Date\.now while/],
  [
    'a replica of its own throws',
    { replica: { initial: 0, apply: fail, read: fail } },
    /^n\d threw Error: boom \(service\)/,
  ],
])('%s', (_, changed, words) => {
  const { violation } = run(changed);
  expect([violation?.property, violation?.message]).toEqual([
    'Peer Contract',
    expect.stringMatching(words),
  ]);
});

test('rejects an invalid service before the run', () => {
  const { message } = errorOf(() => run({ request: undefined as never }));
  expect(message).toContain('service.request: found nothing, expected a service');
});

test('runs a valid service', () => expect(run({}).verdict).toBe('pass'));

const silent = { ...right, apply: (count) => [count + 1, undefined] };
const readable = {
  request: ({ reads }) => (reads ? 'get' : 'add'),
  changes: (input) => input === 'add',
  apply: (count, input) => [count + Number(input === 'add'), count],
};

test.each([
  ['replicaOf', { replica: replicaOf(silent) }],
  ['expiring sessions', { replica: withExpiringSessions(silent, { idleRequests: 1_000 }) }],
  [
    'a read',
    { ...readable, replica: { ...replicaOf({ initial: 0, apply: readable.apply }), read() {} } },
  ],
])('an answer of undefined from %s is checked', (_, changed) => {
  expect(run(changed, modernRaft).violation?.property).toBe('Linearizability');
});
