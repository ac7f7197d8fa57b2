import { expect, test } from '@jest/globals';
import type { Effect, LogView, PeerConfig } from '../../contract/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { longRun } from '../../test/long-run.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { StoreFollower } from './store-follower.ts';
import { hostEdited } from './testing.ts';

/** The compared indices of a store of `size` values that takes a snapshot at 300, and stops at 400. */
function compared(size: number): number[] {
  const indices: number[] = [];
  const emit = (effect: Effect): void => {
    if (effect.type === 'storeApplied' && effect.state !== undefined) indices.push(effect.index);
  };
  const log = { snapshotIndex: 0 };
  const follower = new StoreFollower({ entries: log as LogView, emit }, {} as PeerConfig);
  for (let index = 1; index <= 400; index++) {
    follower.applied(
      index,
      Array.from({ length: size }, () => 0),
    );
    if (index === 300) log.snapshotIndex = index;
  }
  follower.follow(0);
  return indices;
}

test('a large store is compared up to index 256, after a snapshot and at intervals', () => {
  expect(compared(128).slice(255)).toEqual([256, 301, 320, 384]);
});

test('every state is compared for a small store', () => {
  expect(compared(64)).toHaveLength(400);
});

ciTest.each([
  ['agree', 'key', null],
  [
    'differ',
    'index > 260 ? Math.random() : key',
    { property: 'Replica Agreement', facts: { isSampled: true } },
  ],
])('the last states of large stores are compared when they %s', async (_, value, violation) => {
  const files = ['store-adapter', 'store', 'raft'].map((name) => `examples/class/${name}.ts`);
  const peer = await hostEdited(temporaryFolder(), files, [
    ['EVERY = 20', 'EVERY = 1e9'],
    ['values.set(key, value)', `values.set(key, value).set('#' + index, ${value})`],
  ]);
  const result = runSchedule(peer, longRun(200));
  // The next regular comparison would be at 384.
  expect(result.committed).toBeGreaterThan(270);
  expect(result.committed).toBeLessThan(384);
  expect(result).toMatchObject({ violation });
});

/** The copy of a state that replicas are compared by. */
function copyOf(state: unknown): unknown {
  const reports = [];
  const follower = new StoreFollower({
    entries: { snapshotIndex: 0 } as LogView,
    emit: (each) => reports.push(each),
  });
  follower.applied(1, state);
  follower.follow(0);
  expect(reports).toMatchObject([{ isSkipped: false }]);
  return reports[0].content;
}

test.each([
  [undefined, undefined],
  [
    [0, undefined, Symbol('a'), () => 1],
    [0, null, null, null],
  ],
  [{ bytes: Uint8Array.of(1, 2), deleted: undefined }, { bytes: [1, 2] }],
  [
    new Map([
      [1, 'number'],
      ['1', 'text'],
    ]),
    { 1: 'number', '"1"': 'text' },
  ],
  [new Set([1, '1']), { 1: 1, '"1"': '1' }],
])('the state %p is compared as %j', (state, copy) => {
  expect(copyOf(state)).toStrictEqual(copy);
});

test('a cycle in a state is named by its path', () => {
  const state = { sessions: [] };
  state.sessions.push(state);
  expect(() => copyOf(state)).toThrow(/state\.sessions\[0\].*a cycle/);
});
