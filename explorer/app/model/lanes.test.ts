import { expect, test } from '@jest/globals';
import { fakeRun } from '../testing/fake-run.ts';
import { membershipOf } from './lanes.ts';

const run = fakeRun({
  servers: 5,
  events: [],
  serverAt: () => ({ configuration: { voters: [1, 2], outgoing: [2, 3], learners: [3, 4] } }),
});
const plain = { configuration: { voters: [1, 2], outgoing: [], learners: [] } };

test('describes the membership of a server in its cluster', () => {
  const servers = [1, 2, 3, 4, 5].map((id) => run.serverAt(id, 0));
  expect(servers.map(membershipOf)).toEqual(['joining', 'joint', 'leaving', 'learner', 'outside']);
  const members = servers.slice(1, 3).map((server) => membershipOf({ ...server, ...plain }));
  expect(members).toEqual([null, 'outside']);
  expect(membershipOf({ ...servers[0]!, configuration: null })).toBeNull();
});
