import { describe, expect, test } from '@jest/globals';
import type { PeerView } from '../../contract/peer.ts';
import { privateChanges } from './private-state.ts';
import { shownBy } from '../../record/server.ts';

const VIEW: PeerView = {
  role: 'follower',
  term: 1,
  votedFor: 0,
  leader: 0,
  commitIndex: 0,
  lastApplied: 0,
  log: { snapshotIndex: 0, snapshotTerm: 0, lastIndex: 0, lastTerm: 0, entryAt: () => undefined },
  progress: null,
};

function changes(before: object, after: object, view: PeerView = VIEW): string[] {
  return privateChanges({ state: before, known: view }, { state: after, known: view }).map(
    ({ path, before: was, after: is }) =>
      `${path}: ${JSON.stringify(was)} -> ${JSON.stringify(is)}`,
  );
}

describe('private state changes', () => {
  test('lists differing leaves by path', () => {
    expect(changes({ a: { b: [1, 'x'] }, c: true }, { a: { b: [2, 'x'] }, c: false })).toEqual([
      'state.a.b.0: "1" -> "2"',
      'state.c: "true" -> "false"',
    ]);
  });

  test('lists added and removed fields', () => {
    expect(changes({ list: [{ token: 3 }] }, { list: [], more: 'here' })).toEqual([
      'state.list.0: "{token: 3}" -> null',
      'state.more: null -> "here"',
    ]);
    expect(changes({ snapshot: null }, { snapshot: { index: 4 } })).toEqual([
      'state.snapshot: "null" -> "{index: 4}"',
    ]);
  });

  test('omits what the view already shows', () => {
    const before = { ...VIEW, votes: 1 };
    const after = { ...VIEW, term: 2, role: 'candidate' as const, votes: 3 };
    const told = privateChanges(
      { state: before, known: shownBy(before) },
      { state: after, known: shownBy(after) },
    );
    expect(told).toEqual([{ path: 'state.votes', before: '1', after: '3' }]);
    // A field with the same name but another value is shown.
    expect(changes({ term: 'x' }, { term: 'y' })).toEqual(['state.term: "x" -> "y"']);
  });

  test('includes the progress fields that the view lacks', () => {
    const known = (matchIndex: number, mode: string): PeerView => ({
      ...VIEW,
      progress: [null, { matchIndex, nextIndex: matchIndex + 1, mode } as never],
    });
    const before = known(1, 'probe');
    const after = known(2, 'replicate');
    expect(
      privateChanges({ state: before, known: before }, { state: after, known: after }),
    ).toEqual([{ path: 'progress.1.mode', before: 'probe', after: 'replicate' }]);
  });

  test('handles values that JSON cannot represent', () => {
    const before = {
      map: new Map([['k', 1]]),
      set: new Set([1]),
      big: 1n,
      none: undefined,
      nan: 1,
    };
    const after = { map: new Map([['k', 2]]), set: new Set([1, 2]), big: 2n, none: 5, nan: NaN };
    expect(changes(before, after)).toEqual([
      'state.map.k: "1" -> "2"',
      'state.set.2: null -> "true"',
      'state.big: "1n" -> "2n"',
      'state.none: null -> "5"',
      'state.nan: "1" -> "NaN"',
    ]);
  });

  test('treats special JavaScript property names as ordinary names', () => {
    const before = JSON.parse('{"__proto__": 1, "constructor": 1, "hasOwnProperty": 1}') as object;
    const after = JSON.parse('{"__proto__": 2, "constructor": 2, "hasOwnProperty": 2}') as object;
    expect(changes(before, after)).toEqual([
      'state.__proto__: "1" -> "2"',
      'state.constructor: "1" -> "2"',
      'state.hasOwnProperty: "1" -> "2"',
    ]);
  });

  test('reports when it reaches the limit on changes or on visited values', () => {
    const of = (count: number, value: number): object => ({
      list: Array.from({ length: count }, () => value),
    });
    const many = changes(of(100, 1), of(100, 2));
    expect(many).toHaveLength(41);
    expect(many.at(-1)).toBe('state: null -> "(and 60 more changes)"');
    expect(changes(of(10_000, 1), of(10_000, 2)).at(-1)).toBe(
      'state: null -> "(the rest was not compared)"',
    );
  });

  test('a cyclic or unreadable value ends the search without breaking the page', () => {
    const loop = (value: number): object => {
      const state: Record<string, unknown> = { value };
      state['self'] = state;
      return state;
    };
    expect(changes(loop(1), loop(2))).toContain('state.value: "1" -> "2"');
    const throws = Object.defineProperty({}, 'x', {
      enumerable: true,
      get() {
        throw new Error('not for you');
      },
    });
    expect(changes({ x: 1 }, throws)).toEqual(['state.x: "1" -> "<throws>"']);
  });

  test('long values are truncated', () => {
    const [change] = changes({ data: 'a' }, { data: 'b'.repeat(1_000) });
    expect(change).toMatch(/^state\.data: "a" -> "\\"b{200}\\"…"$/);
  });
});
