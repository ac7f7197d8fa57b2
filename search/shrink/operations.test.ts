import { expect, test } from '@jest/globals';
import { recordRun } from '../../project/files/recorded-run.ts';
import { replicaOf } from '../../sim/clients/sessions.ts';
import { raft } from '../../raft/index.ts';
import { savedRun } from '../../test/peers/saved.ts';
import { shrink } from './shrink.ts';

/** Shrinks a run of seven writes, whose replica is wrong once `isWrong` holds, and returns its operations. */
function shrunk(isWrong) {
  const service = {
    name: 'sum',
    initial: 0,
    apply: (sum, { add }) => [sum + add, 'ok'],
    replica: replicaOf({
      initial: 0,
      apply: (sum, op) => [sum + op.add, isWrong(sum, op) ? 'no' : 'ok'],
    }),
    request: ({ word }) => ({ add: 10 + 2 * ((word >>> 1) % 100), by: word & 1 ? 'robert' : 'al' }),
  };
  const peer = { ...raft, service };
  const { best, isMinimal } = shrink(peer, savedRun('whole balance'), 2_000);
  expect(isMinimal).toBe(true);
  return recordRun(peer, best.schedule).operations.map(({ input }) => input);
}

test('an operation becomes the simplest that `request` can give and that still fails', () => {
  expect(shrunk(() => true)).toEqual([{ add: 10, by: 'al' }]);
  expect(shrunk((_, { add, by }) => add > 50 && by === 'robert')).toEqual([
    { add: 52, by: 'robert' },
  ]);
});

test('each of several operations is simplified', () => {
  expect(shrunk((sum) => sum > 0)).toEqual([
    { add: 10, by: 'al' },
    { add: 10, by: 'al' },
  ]);
});
