import { expect, test } from '@jest/globals';
import type { Configuration, LogEntry } from '../../../contract/index.ts';
import {
  describeObstacle,
  electionObstacles,
  findDisruptor,
  findBlockingLeader,
} from './electability.ts';
import { entry, FakeCluster, write } from '../testing.ts';

function config(configuration: Partial<Configuration>): LogEntry {
  const whole = { voters: [], outgoing: [], learners: [], ...configuration };
  return { term: 1, kind: 'config', configuration: whole };
}

function reasons({ nodes }: FakeCluster): readonly string[] | null {
  return electionObstacles(nodes)?.map(describeObstacle) ?? null;
}

test('the server with the newest log of a majority can lead', () => {
  const cluster = new FakeCluster(3);
  cluster.elect(1, 1, write(0, entry(1, 'a')));
  cluster.node(2).up = false;
  expect(reasons(cluster)).toBeNull();
});

test('a minority cannot elect a leader', () => {
  const cluster = new FakeCluster(3);
  cluster.node(1).up = false;
  cluster.node(2).up = false;
  expect(reasons(cluster)).toEqual(['n3 needs n1 (down) and n2 (down)']);
});

test('a joint configuration can need a server that is down, although a majority is up', () => {
  const cluster = new FakeCluster(3);
  cluster.elect(1, 1, write(0, config({ voters: [1, 2], outgoing: [1, 2, 3] })));
  cluster.node(2).up = false;
  expect(reasons(cluster)).toEqual(['n1 needs n2 (down)', 'n3 needs n2 (down) and n1 (newer log)']);
});

test('a server whose removal is not committed can lead', () => {
  const cluster = new FakeCluster(3);
  cluster.elect(1, 1, write(0, config({ voters: [2, 3], learners: [1] })));
  expect(reasons(cluster)).toBeNull();
  cluster.commit(1, 1);
  expect(reasons(cluster)).toBeNull();
  cluster.node(3).up = false;
  expect(reasons(cluster)).toEqual(['n1 has no vote', 'n2 needs n3 (down) and n1 (newer log)']);
});

test('a candidate disrupts only while it does not know the server that needs its vote', () => {
  const cluster = new FakeCluster(3);
  const old = config({ voters: [2, 3] });
  cluster.elect(2, 1, write(0, old));
  cluster.elect(1, 2, write(0, old, { ...config({ voters: [1, 2] }), term: 2 }));
  expect(findDisruptor(cluster.nodes)).toBeUndefined();
  cluster.node(2).view = { ...cluster.node(2).view, role: 'candidate', term: 9 };
  expect(findDisruptor(cluster.nodes)).toBe(2);
  cluster.node(1).up = false;
  expect(findDisruptor(cluster.nodes)).toBeUndefined();
});

test('a leader blocks elections if it lacks a quorum and the successor is not its voter', () => {
  const cluster = new FakeCluster(3);
  cluster.elect(3, 1, write(0, config({ voters: [1, 3] })));
  cluster.elect(2, 2, write(0, entry(2, 'a')));
  cluster.node(2).view = { ...cluster.node(2).view, role: 'candidate' };
  expect(findBlockingLeader(cluster.nodes)).toBeUndefined();
  cluster.node(1).up = false;
  expect([reasons(cluster), findBlockingLeader(cluster.nodes)]).toEqual([null, 3]);
});

test('hidden logs excuse a stall only if a voter is missing, and none is ahead of its leader', () => {
  const cluster = new FakeCluster(3);
  cluster.elect(1, 1, write(0, config({ voters: [1, 2] })));
  const withTerm = (term, links?) =>
    electionObstacles(
      cluster.nodes.map((node) => {
        const { id, view, design } = node;
        const configuration = {
          voters: id === 3 ? [1, 2, 3] : [1, 2],
          outgoing: [],
          learners: id === 2 ? [3] : [],
        };
        const shown = id === 1 ? view : { ...view, term };
        return {
          id,
          design,
          configuration,
          configurationAt: () => configuration,
          up: true,
          storage: 'hidden',
          view: shown,
        };
      }),
      links,
    );
  const reach = (from, to) => from !== 3 && to !== 3;
  expect(withTerm(2)).toBeNull();
  expect(withTerm(1, reach)).toBeNull();
  expect(withTerm(2, reach)).toHaveLength(3);
});
