import { expect, test } from '@jest/globals';
import { raft } from '../raft/index.ts';
import { completePeer } from '../sim/peer/complete-peer.ts';
import { logOf } from '../test/reports/sketch.ts';
import { SparseStates } from './sparse-states.ts';

/**
 * Records 40 steps of a server whose state counts them, beside a log of `length` entries after a snapshot.
 * `cost` reads a state, and returns the number of steps that were repeated for it.
 */
function recorded(length: number, restartsAt = Infinity) {
  const log = logOf(
    Array.from({ length }, () => 1),
    100,
  );
  let steps = 0;
  const view = (state) => ({
    role: 'follower',
    term: 1,
    votedFor: 0,
    leader: 0,
    commitIndex: 100,
    lastApplied: 100,
    progress: null,
    log,
    state: state.count,
  });
  const step = (_, { count }) => {
    steps++;
    return { state: { count: count + 1 }, effects: [] };
  };
  const sparse = new SparseStates(completePeer({ ...raft, step, view }));
  let state = { count: -1 };
  const touches = Array.from({ length: 40 }, (_, at) => {
    ({ state } = sparse.step({ id: 1 }, state, { type: 'timer' }));
    const touch = {
      node: 1,
      up: true,
      incarnation: at < restartsAt ? 1 : 2,
      state,
      view: view(state),
    };
    sparse.add(touch);
    return touch;
  });
  sparse.finish();
  const cost = (at: number): number => {
    steps = 0;
    expect([touches[at].state.count, touches[at].view.state]).toEqual([at, at]);
    return steps;
  };
  return { cost, hasOwnLog: (at: number) => touches[at].view.log === log };
}

test('every state is kept while the log has at most 512 entries', () => {
  expect([512, 513].map((length) => recorded(length).cost(5))).toEqual([0, 5]);
});

test('a block has one step for every 64 entries, and ends at a restart', () => {
  expect([0, 10, 11, 12].map(recorded(640).cost)).toEqual([0, 10, 0, 1]);
  expect([4, 5, 7].map(recorded(640, 5).cost)).toEqual([4, 0, 2]);
});

test('two blocks are cached, and a reader that moves forwards releases the earlier states', () => {
  expect([5, 16, 5, 27, 16, 5].map(recorded(640).cost)).toEqual([5, 5, 0, 5, 0, 5]);
  expect([5, 3, 2, 7, 5, 3].map(recorded(640).cost)).toEqual([5, 0, 0, 2, 0, 3]);
});

test('of the released states, only those of the last block keep their own logs', () => {
  expect([5, 10, 34, 38].map(recorded(640).hasOwnLog)).toEqual([false, false, true, true]);
});
