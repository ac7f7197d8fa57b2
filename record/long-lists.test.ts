/** Long lists are frozen, copied and compared without visiting their unchanged items. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../contract/peer.ts';
import { Freezer } from '../lib/values/freeze.ts';
import { copying, longRun } from '../test/long-run.ts';
import { diff } from './diff.ts';
import { Recording } from './recording.ts';

const TIMER = { type: 'setTimer', timer: 'change', minUs: 20_000, maxUs: 20_000 } as const;

const items = (): { n: number }[] => Array.from({ length: 100 }, (_, n) => ({ n }));

test('a diff finds changed, added and removed items, and visits no others', () => {
  const short = items();
  const long = [...short.with(5, { n: -1 }), { n: 100 }];
  for (const [before, after] of [
    [short, long],
    [long, short],
  ]) {
    const seen: string[] = [];
    const { leaves } = diff(before, after, { skips: (path) => seen.push(path) < 0 });
    expect(leaves.map(({ path }) => path)).toEqual(['5.n', '100']);
    expect(seen).toEqual(['', '5', '5.n', '100']);
  }
});

test('the replaced and the added items of a list are frozen', () => {
  const freezer = new Freezer((kind) => new Error(kind));
  const first = items();
  const second = [...first.with(5, { n: -1 }), { n: 100 }];
  freezer.freeze([first, second]);
  expect([first, second, ...first, ...second].filter((it) => !Object.isFrozen(it))).toEqual([]);
});

test('the copies of a mutable state follow every change of its lists', () => {
  const start = () => ({ steps: 0, numbers: items().map(({ n }) => n), objects: items() });
  type Lists = ReturnType<typeof start>;
  const change = (lists: Lists): void => {
    const kind = ++lists.steps % 4;
    if (kind === 0) lists.numbers.push(lists.steps);
    if (kind === 1) lists.numbers.pop();
    if (kind === 2) lists.numbers[7]!++;
    if (kind === 3) lists.objects[7]!.n++;
  };
  const peer: Peer<{ raft: unknown; lists: Lists }> = {
    name: 'lists',
    states: 'mutable',
    init: (config, durable) => ({
      state: { raft: copying.init(config, durable).state, lists: start() },
      effects: [TIMER],
    }),
    step: (_, state) => {
      change(state.lists);
      return { state, effects: [TIMER] };
    },
    view: ({ raft }) => copying.view(raft),
  };
  const recording = new Recording(peer, longRun(0));
  const copies = recording.touchesOf(1).states.map((touch) => recording.ownStateIn(touch));
  expect(copies.length).toBeGreaterThan(8);
  const lists = start();
  for (const copy of copies) {
    expect(copy).toHaveProperty('lists', lists);
    change(lists);
  }
});
