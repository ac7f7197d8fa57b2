/** A replica sees clients that have one request open at a time, however their commands reach the log. */
import { describe, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { raft } from '../../raft/index.ts';
import { replicaOf } from '../clients/sessions.ts';
import { commandOf } from './clients.ts';

const counter = { name: 'counter', initial: 0, request: () => 1, apply: (n) => [n + 1, n + 1] };

/** The table of the dissertation's §6.3, which keeps each client's latest request and its answer. */
function tableWith(isKnown = (sequence, latest) => sequence <= latest, capture = (state) => state) {
  const seen = new Set();
  const replica = {
    initial: { total: 0, table: {} },
    apply(state, { client, sequence }) {
      seen.add(`${client}.${sequence}`);
      const latest = state.table[client];
      if (latest && isKnown(sequence, latest.sequence)) return [state, latest.answer];
      const total = state.total + 1;
      return [{ total, table: { ...state.table, [client]: { sequence, answer: total } } }, total];
    },
    read: ({ total }) => total,
    capture,
  };
  return { service: { ...counter, replica }, seen };
}

/** A single server gets these commands of the first client. It restarts from a snapshot in between lists. */
function answers(service, ...lists) {
  const cluster = new Cluster({ ...raft, service }, { servers: 1 });
  for (const sequences of lists) {
    cluster.elect(1);
    for (const sequence of sequences) cluster.propose(1, commandOf(1, sequence));
    cluster.settle();
    cluster.snapshot(1);
    cluster.settle();
    cluster.crash(1);
    cluster.restart(1);
  }
  return cluster.operations().map(({ output }) => output);
}

describe.each([false, true])('with lazy: %s', (lazy) => {
  test('the usual table passes with commands out of order, gaps and late retries', () => {
    const { service, seen } = tableWith();
    expect(answers({ ...service, lazy }, [7, 3, 7, 3], [7, 3, 20])).toEqual([1, 2, 3]);
    expect([...seen]).toEqual(['1.1', '1.2', '1.3']);
  });

  test.each([
    ['has no table', tableWith(() => false), [[1, 1]]],
    ['executes a late retry', tableWith((sequence, latest) => sequence === latest), [[1, 2, 1, 3]]],
    [
      'omits its table from snapshots',
      tableWith(undefined, (it) => ({ ...it, table: {} })),
      [[1], [1]],
    ],
  ])('a replica that %s fails', (_, { service }, lists) => {
    expect(() => answers({ ...service, lazy }, ...lists)).toThrow(
      /Linearizability|Replica Agreement/,
    );
  });
});

test('the standard sessions execute a command that many later ones have overtaken', () => {
  const sequences = Array.from({ length: 12 }, (_, at) => 12 - at);
  expect(answers(counter, sequences)).toEqual(sequences.toReversed());
});

test.each([
  ['the standard sessions', (model) => model],
  ['`replicaOf`', (model) => ({ ...model, replica: replicaOf(model) })],
])('with %s, a model that returns undefined answers null', (_, serve) => {
  const silent = { ...counter, apply: (n) => [n + 1, undefined] };
  expect(answers(serve(silent), [1, 1, 2])).toEqual([null, null]);
});
