import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { raft } from '../../raft/index.ts';
import { commandOf } from '../node/clients.ts';

const service = { name: 'counter', initial: 0, request: () => 1, apply: (n) => [n + 1, n + 1] };

test('a proposal is answered although its server has accepted another at the same index', () => {
  const cluster = new Cluster({ ...raft, service }, { servers: 3 });
  const propose = (server, sequence) => cluster.propose(server, commandOf(1, sequence)).index;
  cluster.elect(1);
  cluster.isolate(1);
  const overwritten = [1, 2, 3, 4, 5].map((sequence) => propose(1, sequence));
  cluster.elect(2);
  propose(2, 6);
  cluster.heal();
  cluster.heartbeat(2, 2);
  cluster.elect(1);
  expect(overwritten).toContain(propose(1, 7));
  cluster.settle();
  expect(cluster.operations().map(({ output }) => output ?? 0)).toEqual([0, 0, 0, 0, 0, 1, 2]);
});

test('a proposal is answered if its server accepts it only after it has applied it', () => {
  const step = (config, { accepted = [], ...before }, input) => {
    const { state, effects } = raft.step(config, before, input);
    const all = [...accepted, ...effects.filter(({ type }) => type === 'proposalAccepted')];
    const due = all.filter(({ index }) => input.type === 'applied' && index <= input.index);
    return {
      state: { ...state, accepted: all.filter((each) => !due.includes(each)) },
      effects: [...effects.filter((each) => !all.includes(each)), ...due],
    };
  };
  const cluster = new Cluster({ ...raft, step, service }, { servers: 3 });
  cluster.elect(1);
  for (const sequence of [1, 2]) cluster.propose(1, commandOf(1, sequence));
  cluster.settle();
  expect(cluster.operations().map(({ output }) => output)).toEqual([1, 2]);
});
