import { runInThisContext } from 'node:vm';
import { afterAll, expect, test } from '@jest/globals';
import { held, HELD_GLOBAL } from '../../lib/held.ts';
import { GuestState } from './guest-state.ts';

class Server {
  currentTerm = 1;
  votedFor = null;
  commitIndex = 0;
  role = 'follower';
  log: Record<string, unknown>[] = [{ term: 1 }, { term: 1 }, { term: 1 }];
}

test('copies share the entries that have not changed, and only those', () => {
  const server = new Server();
  const state = new GuestState(() => server);
  const before = state.copy() as Server;
  server.log[1]!['term'] = 2;
  server.log[2]!['isApplied'] = true;
  const after = state.copy() as Server;
  expect(after.log[0]).toBe(before.log[0]);
  expect(after.log).toEqual(server.log);
  expect(before.log).toEqual(new Server().log);
});

// The inspector sees the global object of the process, and not that of Jest's sandbox.
const outer = runInThisContext('globalThis');
Reflect.defineProperty(outer, HELD_GLOBAL, { value: held, configurable: true });
afterAll(() => void Reflect.deleteProperty(outer, HELD_GLOBAL));

const FIELDS = "{ term, votedFor: null, role: 'follower' }";

test.each([
  ['an object in a closure', `let state; const set = (term) => (state = ${FIELDS});`, 'state'],
  ['a field', `const raft = {}; const set = (term) => (raft.state = ${FIELDS});`, 'raft'],
  ['the owner of a field', `let raft; const set = (term) => (raft = { a: ${FIELDS} });`, 'raft'],
  [
    'a private field',
    `const raft = new (class { #a; set(term) { this.#a = ${FIELDS}; } })();
     const set = (term) => raft.set(term);`,
    'raft',
  ],
  [
    'a variable',
    "let term, votedFor = null, role = 'follower'; const set = (next) => (term = next);",
    '[term, votedFor, role]',
  ],
  [
    'a state that moves',
    `let raft; const set = (term) => (raft = { ['at' + term]: ${FIELDS} });`,
    'raft',
  ],
])('follows the replacements of %s', (_, code, shown) => {
  const guest = runInThisContext(`(() => { ${code} return { set, show: () => ${shown} }; })()`);
  const state = new GuestState(() => guest);
  for (const term of [1, 2, 3]) {
    guest.set(term);
    expect(state.copy()).toEqual({ term, votedFor: null, role: 'follower' });
  }
});

test('searches only once while the state stays in its place', () => {
  let visits = 0;
  const bystander = new Proxy({}, { ownKeys: () => (visits++, []) });
  const guest = { bystander, raft: { inner: { term: 1, votedFor: null, role: 'follower' } } };
  const state = new GuestState(() => guest);
  state.copy();
  const first = visits;
  guest.raft.inner = { ...guest.raft.inner, term: 2 };
  expect(state.copy()).toMatchObject({ term: 2 });
  expect([first > 0, visits]).toEqual([true, first]);
});

test('a collection of callbacks keeps its keys, and an object of methods is left out', () => {
  const server = Object.assign(new Server(), {
    byName: new Map(Object.entries({ a: { resolve() {} }, b: Promise.resolve(), c: null })),
    byIndex: { 7() {}, 8: undefined },
    queue: [undefined, { resolve() {} }, null],
    byCallback: new Map([[() => {}, 5]]),
    transport: { send() {} },
  });
  expect(new GuestState(() => server).copy()).toEqual(
    Object.assign(new Server(), {
      byName: { a: '…', b: '…', c: null },
      byIndex: { 7: '…' },
      queue: [null, '…', null],
      byCallback: { 0: 5 },
    }),
  );
});
