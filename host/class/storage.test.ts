import { describe, expect, test } from '@jest/globals';
import { NONE, type Durable } from '../../contract/index.ts';
import { decode, Storage, type EntryFormat } from './storage.ts';

const PLAIN: EntryFormat = { path: ['command'], isText: false, override: undefined };

/** A storage of one of three servers, with everything that it has told its server. */
function open(durable: Partial<Durable> = {}, format: Partial<EntryFormat> = {}) {
  const [writes, appended, failures] = [[], [], []];
  const storage = new Storage(
    { term: 0, votedFor: NONE, snapshot: null, entries: [], ...durable },
    { ...PLAIN, ...format },
    {
      peers: [1, 2, 3],
      emit: (effect) => writes.push(effect),
      fail: (error) => failures.push(error),
      appended: (after, entries) => appended.push([after, entries.length]),
      compacting: (data) => ({ converted: data }),
    },
  );
  return { storage, writes, appended, failures };
}

const entry = (term: number, command: unknown = null) => ({ term, command });
const members = (...voters: unknown[]) => ({ term: 1, configuration: { voters } });
const [A, B, C] = [entry(1, 'a'), entry(1, 'b'), entry(2, 'c')];

/** A storage that holds `entries`, and has forgotten the write. */
function holding(...entries: object[]) {
  const opened = open();
  opened.storage.append(entries, undefined, true);
  opened.writes.length = 0;
  return opened;
}

test.each([
  ['an undefined field', undefined],
  ['a Date', new Date(5)],
  ['NaN', Number.NaN],
  ['a method', () => 1],
])('a copy of an entry with %s is written again only if it differs', (_, value) => {
  const copy = (key) => entry(1, { key, value });
  const { storage, writes } = holding(copy('a'));
  storage.append([copy('a')], 1, true);
  expect([writes, storage.holds(storage.lastIndex, copy('a'))]).toEqual([[], true]);
  storage.append([copy('b')], 1, true);
  expect(writes).toMatchObject([{ after: 0, entries: [{ command: { key: 'b' } }] }]);
});

describe('the term and the vote', () => {
  test('are safe at once after a blocking write', () => {
    const { storage, writes } = open();
    expect([storage.votedFor, storage.snapshot]).toEqual([null, null]);
    expect(storage.saveState(2, 'node-3', true)).toBe(1);
    expect(writes).toEqual([
      { type: 'saveHardState', token: 1, term: 2, votedFor: 3, background: false },
    ]);
    expect(storage).toMatchObject({ term: 2, votedFor: 3, safe: { term: 2, vote: 3 } });
    expect(storage).toMatchObject({ durableToken: 1, hasBackgroundWrites: false });
  });

  test('become safe as their background writes finish', () => {
    const { storage } = open({ term: 1, votedFor: 2 });
    const tokens = [2, 3, 4].map((term) => storage.saveState(term, null, false));
    expect(storage).toMatchObject({ safe: { term: 1, vote: 2 }, hasBackgroundWrites: true });
    storage.persisted(tokens[1]);
    expect(storage).toMatchObject({ safe: { term: 3, vote: NONE }, durableToken: 2 });
  });

  test('are not written again by a blocking call if they are safe', () => {
    const { storage, writes } = open({ term: 1, votedFor: 2 });
    expect([storage.saveState(1, 2, true), writes]).toEqual([0, []]);
  });

  test.each([
    ['another term', 2, 2, true],
    ['another vote', 1, 3, true],
    ['a background write', 1, 2, false],
  ])('are written for %s', (_, term, vote, isBlocking) => {
    const { storage, writes } = open({ term: 1, votedFor: 2 });
    storage.saveState(term, vote, isBlocking);
    expect(writes).toMatchObject([{ term, votedFor: vote, background: !isBlocking }]);
  });

  test('are written again by a blocking call while a background write is pending', () => {
    const { storage } = open();
    storage.saveState(1, 2, false);
    expect([storage.saveState(1, 2, true), storage.safe.term]).toEqual([2, 1]);
  });

  test.each([null, undefined, '', 0, -1])('%j is no vote', (vote) => {
    const { storage } = open({ votedFor: 2 });
    storage.saveState(0, vote, true);
    expect(storage.votedFor).toBeNull();
  });
});

describe('the log', () => {
  test('grows at its end by default, and reads back copies', () => {
    const { storage, writes, appended } = holding(A);
    expect(storage.append([B, C], undefined, false)).toBe(2);
    expect(writes).toMatchObject([{ token: 2, after: 1, entries: [B, C], background: true }]);
    expect(appended.at(-1)).toEqual([1, 2]);
    expect([storage.lastIndex, storage.lastTerm, storage.entry(4)]).toEqual([3, 2, undefined]);
    expect([storage.entries(), storage.entries(2, 2)]).toEqual([[A, B, C], [B]]);
    expect(storage.entry(2)).toEqual(B);
    expect(storage.entry(2)).not.toBe(B);
  });

  test('is not written when it is saved unchanged, even as other objects', () => {
    const log = [A, entry(1), members(1, 2), entry(1, { set: 1 })];
    const { storage, writes } = holding(...log);
    storage.append(log, 1, true);
    storage.append(structuredClone(log), 1, true);
    storage.append(structuredClone(log.slice(2)), 3, true);
    expect(writes).toEqual([]);
  });

  test.each([
    ['another term', B, entry(2, 'b')],
    ['another command in the same term', B, entry(1, 'other')],
    ['a no-op', B, entry(1)],
    ['other members', members(1, 2), members(1, 3)],
    ['members in place of a no-op', entry(1), members(1)],
  ])('is rewritten from the first entry that has %s', (_, old, changed) => {
    const { storage, writes } = holding(A, old, C);
    storage.append([A, changed, C], 1, true);
    expect(writes).toMatchObject([{ after: 1, entries: { length: 2 }, background: false }]);
    expect(storage.entries()).toEqual([A, changed, C]);
  });

  test('notices a new term in an object that it has stored', () => {
    const reused = entry(1, 'a');
    const { storage } = holding(reused);
    reused.term = 2;
    storage.append([reused], 1, true);
    expect(storage.lastTerm).toBe(2);
  });

  test('takes back an entry that it held before', () => {
    const { storage } = holding(A, B);
    storage.append([entry(1, 'other')], 2, true);
    storage.append([B], 2, true);
    expect(storage.entries()).toEqual([A, B]);
  });

  test('reads the content of an object only once, however often it is saved', () => {
    let reads = 0;
    const { storage } = open({}, { override: () => void reads++ });
    const copies = structuredClone([A, B]);
    storage.append([A], 1, true);
    for (const log of [[A, B], [A, B], copies, copies]) storage.append(log, 1, true);
    expect(reads).toBe(4);
  });

  test('loses the entries that a save leaves out', () => {
    const { storage, writes } = holding(A, B, C);
    expect(storage.saveAll(2, 1, [A], true)).toBe(3);
    expect(writes).toMatchObject([
      { term: 2, votedFor: 1 },
      { after: 1, entries: [] },
    ]);
  });

  test.each([
    [0, []],
    [2, [A]],
    [3, [A, B]],
    [9, [A, B]],
  ])('truncated at %i keeps %j', (first, kept) => {
    const { storage, writes } = holding(A, B);
    storage.truncate(first, true);
    expect([storage.entries(), writes.length]).toEqual([kept, kept.length < 2 ? 1 : 0]);
  });
});

describe('an entry', () => {
  const stored = (original: object, format: Partial<EntryFormat> = {}) => {
    const { storage, writes } = open({}, format);
    storage.append([{ term: 1, ...original }], 1, true);
    const { term: _term, original: _original, ...content } = writes[0].entries[0];
    return content;
  };

  test('holds a command, a configuration or nothing', () => {
    expect(stored({ data: { op: 0 } }, { path: ['data', 'op'] })).toEqual({ command: 0 });
    expect([stored({}), stored({ command: null })]).toEqual([{ kind: 'noop' }, { kind: 'noop' }]);
    expect(stored({ command: 7, configuration: { voters: 3 } })).toEqual({ command: 7 });
    expect(stored({ configuration: { voters: ['n3', 1], learners: [2] } })).toEqual({
      kind: 'config',
      configuration: { voters: [1, 3], outgoing: [], learners: [2] },
    });
  });

  test('holds what the option `content` says, if it says anything', () => {
    expect(stored(A, { override: () => ({ command: 5 }) })).toEqual({ command: 5 });
    expect(stored(A, { override: () => null })).toEqual({ kind: 'noop' });
    expect(stored(A, { override: () => undefined })).toEqual({ command: 'a' });
  });

  test.each([
    [new RangeError('bad'), 'RangeError'],
    ['bad', 'Error'],
  ])('fails the run if `content` throws %p', (error, name) => {
    const override = () => {
      throw error;
    };
    const { storage, failures } = open({}, { override });
    expect(() => storage.append([A], 1, true)).toThrow('bad');
    expect(failures).toMatchObject([
      { name, message: 'the option `content` threw for {"term":1,"command":"a"}: bad' },
    ]);
  });

  test.each([
    [true, '7', 7],
    [true, 'no JSON', 'no JSON'],
    [true, [7], [7]],
    [false, '7', '7'],
  ])('with isText %j, the stored command %j is %j', (isText, command, decoded) => {
    expect(decode({ ...PLAIN, isText }, command)).toEqual(decoded);
  });
});

describe('a snapshot', () => {
  const SNAPSHOT = { index: 2, term: 1, data: 'state' };

  test('replaces the entries that it covers, and inherits their configuration', () => {
    const { storage, writes } = holding(members(1, 2), B, C);
    expect(storage.saveSnapshot(SNAPSHOT, false)).toBe(2);
    const snapshot = { index: 2, configuration: { voters: [1, 2] }, data: { converted: 'state' } };
    expect(writes).toMatchObject([{ type: 'saveSnapshot', snapshot, background: true }]);
    expect([storage.snapshot, storage.entries(), storage.entries(1, 1)]).toEqual([
      SNAPSHOT,
      [C],
      [],
    ]);
  });

  test('may name its own configuration', () => {
    const { storage, writes } = holding(members(1, 2), B);
    storage.saveSnapshot({ ...SNAPSHOT, configuration: { voters: ['n3'] } }, true);
    expect(writes[0].snapshot.configuration).toEqual({ voters: [3], outgoing: [], learners: [] });
  });

  test('is read after a restart, and later writes start behind it', () => {
    const { storage, writes } = open({
      snapshot: { ...SNAPSHOT, original: SNAPSHOT },
      entries: [{ ...C, original: C }],
    } as never);
    expect([storage.snapshot, storage.lastIndex, storage.entries(3, 3)]).toEqual([
      SNAPSHOT,
      3,
      [C],
    ]);
    storage.append([A, B, C], 1, true);
    storage.saveAll(0, null, [C], true);
    expect(writes).toEqual([]);
    storage.append([entry(3, 'd')], 4, true);
    expect([storage.entries(4), storage.entries(1, 3)]).toEqual([[entry(3, 'd')], [C]]);
    storage.truncate(1, true);
    expect(writes.at(-1)).toMatchObject({ after: 2, entries: [] });
  });
});

test.each<[(storage: Storage) => unknown, string]>([
  [
    (s) => s.saveState(-1, null, true),
    'the term to store is -1; expected an integer of at least 0',
  ],
  [(s) => s.saveState(1.5, null, true), 'the term to store is 1.5'],
  [(s) => s.saveState(1, 4, true), 'the vote to store is 4; expected a server from 1 to 3'],
  [(s) => s.saveState(1, 'n12', true), 'the vote to store is "n12"'],
  [(s) => s.saveState(1, 'n1x', true), 'the vote to store is "n1x"'],
  [(s) => s.append(A, 1, true), 'expected an array'],
  [(s) => s.append([A], 3, true), 'first entry to store is 3; expected an integer from 1 to 2'],
  [(s) => s.append([null], 1, true), 'the `term` of an entry to store is'],
  [(s) => s.append([entry(0)], 2, true), 'the `term` of an entry to store is 0'],
  [(s) => s.truncate(-1, true), 'the index to truncate at is -1'],
  [(s) => s.saveSnapshot(undefined, true), 'the `index` of a snapshot to store is'],
  [(s) => s.saveSnapshot({ index: 1 }, true), 'the `term` of a snapshot to store is'],
])('an invalid write is rejected with its cause (%#)', (write, words) => {
  const { storage, writes } = holding(A);
  expect(() => write(storage)).toThrow(words);
  expect(writes).toEqual([]);
});
