import { expect, test } from '@jest/globals';
import { RaftSimError } from '../../lib/errors.ts';
import { bootstrapOf } from './bootstrap.ts';
import type { Bootstrap } from './config.ts';

test('all servers vote unless the schedule lists the voters', () => {
  expect(bootstrapOf({ peers: 3 })).toEqual({ voters: [1, 2, 3], outgoing: [], learners: [] });
  const bootstrap = { voters: [1, 2], learners: [4] };
  expect(bootstrapOf({ peers: 4, bootstrap })).toEqual({ ...bootstrap, outgoing: [] });
});

test.each<[Bootstrap, string, string]>([
  [{ voters: [], learners: [1] }, 'bootstrap.voters', 'at least one server'],
  [{ voters: [1, 4], learners: [] }, 'bootstrap.voters[1]', 'an integer from 1 to 3'],
  [{ voters: [1], learners: [0] }, 'bootstrap.learners[0]', 'an integer from 1 to 3'],
  [
    { voters: [1, 2], learners: [3, 2] },
    'bootstrap.learners[1]',
    'each server once, as a voter or a learner',
  ],
])('rejects %j', (bootstrap, path, expected) => {
  const start = () => bootstrapOf({ peers: 3, bootstrap });
  expect(start).toThrow(RaftSimError);
  expect(start).toThrow(expect.objectContaining({ code: 'E_SCHEMA', path, expected }));
});
