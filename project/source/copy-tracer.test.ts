import { expect, test } from '@jest/globals';
import type { PeerView } from '../../contract/index.ts';
import { LAST_INDEX, TERM } from '../../record/history/keys.ts';
import { CopyTracer } from './copy-tracer.ts';

/** A server whose state is in a closure, as that of a reducer under `hostRaft` is. */
function hosted() {
  const old = { term: 1, commitIndex: 0, log: [] as number[] };
  let node = old;
  const view = () => ({ ...node, log: { lastIndex: node.log.length } }) as PeerView;
  const tracer = new CopyTracer<string>([TERM, LAST_INDEX], view);
  tracer.see(old);
  return {
    old,
    tracer,
    copy(at: string, source: typeof old, members: Partial<typeof old>) {
      const made = { ...source, ...members };
      tracer.see(made, [source]);
      tracer.compare(() => at);
      return made;
    },
    keep(next: typeof old) {
      node = next;
      return tracer.take([]).map(({ key, at }) => `${key} in ${at}`);
    },
  };
}

test('a state has the changes of the copies from which it descends, and the original is restored', () => {
  const { old, copy, keep } = hosted();
  copy('discarded', old, { term: 2 });
  const next = copy('append', copy('stepDown', old, { term: 2 }), { log: [2] });
  copy('discarded', next, { term: 3 });
  expect(keep(next)).toEqual(['term=2 in stepDown', 'last index=1 in append']);
  expect(old).toEqual({ term: 1, commitIndex: 0, log: [] });
});

test('a state may be replaced twice in one step', () => {
  const { old, copy, keep } = hosted();
  const first = copy('tick', old, {});
  expect(keep(first)).toEqual([]);
  expect(keep(copy('campaign', first, { term: 2 }))).toEqual(['term=2 in campaign']);
});

test.each([
  [[1], 'helper'],
  [[], 'append'],
])('a log that a helper returned as %j has its entry from %s', (log: number[], maker) => {
  const { old, tracer, copy, keep } = hosted();
  tracer.returned(log, () => 'helper');
  log[0] = 1;
  expect(keep(copy('append', old, { log }))).toEqual([`last index=1 in ${maker}`]);
});

test('a state that takes the members of a copy has the changes of that copy', () => {
  const { old, tracer, copy } = hosted();
  const next = copy('stepDown', old, { term: 2 });
  copy('discarded', old, { term: 3 });
  Object.assign(old, next);
  expect(tracer.take(['term=2', 'vote=0'])).toEqual([
    { action: 'term', key: 'term=2', at: 'stepDown' },
  ]);
  expect(tracer.take(['term=2'])).toEqual([]);
});

test('the original keeps no member that only a copy has', () => {
  const { old, copy } = hosted();
  copy('campaign', old, { term: 2, votes: 1 });
  expect(Reflect.ownKeys(old)).toEqual(['term', 'commitIndex', 'log']);
});

test('the copy of a wrapper is followed, and does not repeat the changes of the state inside it', () => {
  const old = { hard: { term: 1, commitIndex: 0 }, log: [] };
  let node = old;
  const tracer = new CopyTracer<string>([TERM, LAST_INDEX], () => ({
    term: node.hard.term,
    log: { lastIndex: node.log.length },
  }));
  const hard = { ...old.hard, term: 2 };
  const wrapper = { hard, log: [2] };
  for (const [name, value] of Object.entries({ old, hard, wrapper })) {
    tracer.see(value);
    tracer.compare(() => name);
  }
  node = wrapper;
  expect(tracer.take([]).map(({ key, at }) => `${key} in ${at}`)).toEqual([
    'term=2 in hard',
    'last index=1 in wrapper',
  ]);
});
