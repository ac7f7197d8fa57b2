import { describe, expect, test } from '@jest/globals';
import { NONE } from '../../contract/index.ts';
import {
  describeMessage,
  digestMessage,
  Form,
  sumIn,
  Vocabulary,
  type ClassMessage,
  type Kind,
  type MessageOverrides,
  type Reading,
} from './messages.ts';

const message = (type: Kind, body: unknown, call = 0): ClassMessage => {
  return { type, body, call, claims: null };
};

describe('the form of a message', () => {
  const guess = (body: unknown): Kind => new Form(body).guess;

  test.each<[Kind, unknown, string]>([
    ['InstallSnapshot', 1, 'lastIncludedIndex last_included_term snapshot'],
    ['RequestVoteReply', true, 'voteGranted vote voted'],
    ['AppendEntriesReply', false, 'success succeeded ok accepted reject'],
    ['RequestVote', 1, 'lastLogTerm last_log_term lastTerm logTerm log_term lastLog last_log'],
    [
      'Other',
      1,
      'snapshots mySnapshot myLastTerm lastTerms prevLogTerm logTerms myLastLog lastLogIndex',
    ],
    ['Other', 1, 'granted success'],
    ['Other', true, 'voter canVote token okay book snapshot lastTerm'],
  ])('is %s if it has %j in one of the fields %s', (kind, value, names) => {
    const guesses = names.split(' ').map((name) => guess({ [name]: value }));
    expect(guesses).toEqual(guesses.map(() => kind));
  });

  test.each<[unknown, Kind]>([
    [{ lastTerm: 1, log: [] }, 'AppendEntries'],
    [{ log: [], lastTerm: 1 }, 'AppendEntries'],
    [{ entries: [], snapshot: {} }, 'InstallSnapshot'],
    [{ entries: [], snapshot: null }, 'AppendEntries'],
    [{ a: { b: { granted: true } } }, 'RequestVoteReply'],
    [{ a: { b: { c: { granted: true } } } }, 'Other'],
    [{ type: 'Snapshot' }, 'InstallSnapshot'],
    [{ type: 'SnapshotResp' }, 'InstallSnapshotReply'],
    [{ type: 'PreVote', lastTerm: 1 }, 'PreVote'],
    [{ type: 'pre-vote', granted: true }, 'PreVoteReply'],
    [{ preVote: true, entries: [] }, 'AppendEntries'],
    [{ preVote: false, lastTerm: 1 }, 'RequestVote'],
    [{ pre: true, preVote: false, lastTerm: 1 }, 'PreVote'],
    ['text', 'Other'],
  ])('%j suggests %s', (body, kind) => {
    expect(guess(body)).toBe(kind);
  });

  test('has the first tag among its fields', () => {
    const isTag = (name: string): boolean => new Form({ [name]: 'x' }).tag === 'x';
    const tags = ['type', '_kind', '$tag', '$case', 'method', 'op', 'msgType', 'rpc_type', '0'];
    expect([...tags, 'subtype', 'types', 'from'].filter(isTag)).toEqual(tags);
    expect(new Form({ type: 'outer', body: { type: 'inner' } }).tag).toBe('outer');
  });

  test('is another one with a pre-vote flag', () => {
    const isFlag = (name: string): boolean => new Form({ [name]: true }).isPreVote;
    const flags = ['pre', 'preVote', 'isPreVote', 'is_pre_vote', 'preElection'];
    expect([...flags, 'present', 'wasPre'].filter(isFlag)).toEqual(flags);
    const bodies = [{ snapshot: 1 }, { a: [] }, { vote: true }, { ok: true }, { lastTerm: 1 }, {}];
    const forms = [...bodies, ...bodies.map((body) => ({ ...body, pre: true }))];
    expect(forms.map((body) => new Form(body).number)).toEqual([...forms.keys()]);
  });
});

const consent = { path: ['ok'], value: true };
const reading = (kind: Kind, more: Partial<Reading> = {}): Reading => {
  return { kind, term: ['term'], consent: null, index: null, ...more };
};
const READINGS: Readonly<Record<string, Reading>> = {
  ask: reading('RequestVote'),
  vote: reading('RequestVoteReply', { consent }),
  append: reading('AppendEntries', { index: { paths: [['prev'], ['entries']], offset: 0 } }),
  beat: reading('Heartbeat'),
  ack: reading('AppendEntriesReply', { consent, index: { paths: [['match']], offset: 0 } }),
  bare: reading('AppendEntriesReply', { consent }),
  unsure: reading('RequestVoteReply'),
  other: reading('Other', { consent, index: { paths: [['match']], offset: 0 } }),
  termless: reading('Heartbeat', { term: null }),
};

interface Situation {
  readonly request?: ClassMessage;
  /** The term and vote of the sender: those that are durable, and those that it wrote last. */
  readonly safe?: { term: number; vote: number };
  readonly written?: { term: number; vote: number };
  readonly overrides?: MessageOverrides;
}

/** Reads a message from n1 to n2. By default n1 has stored term 3 and no vote. */
function read(body: object, situation: Situation = {}): ClassMessage {
  const { request = null, safe = { term: 3, vote: NONE }, written = safe } = situation;
  const vocabulary = new Vocabulary(situation.overrides ?? {});
  for (const [tag, each] of Object.entries(READINGS)) {
    vocabulary.forms.set(tag, Array(12).fill(each));
  }
  vocabulary.replies.set('RequestVote', READINGS.vote).set('AppendEntries', READINGS.bare);
  return vocabulary.read(
    { to: 2, body, call: request === null ? 0 : -1, request, safe },
    1,
    written,
  );
}

const ONLY_THE_DISK = { term: 3, vote: NONE, match: 0 };

describe('a message claims', () => {
  test.each([
    ['the term of a leader', { type: 'append' }, { term: 5 }],
    [
      'the term of an unverified heartbeat, but no leadership',
      { type: 'beat' },
      { term: 5, leads: 0 },
    ],
    ['a granted vote', { type: 'vote', ok: true }, { term: 5, vote: 2 }],
    ['an acknowledged index', { type: 'ack', ok: true, match: 4 }, { term: 5, match: 4 }],
    ['no refused vote', { type: 'vote', ok: false }, {}],
    ['no vote without a known flag', { type: 'unsure', ok: true }, {}],
    ['no refused index', { type: 'ack', ok: false, match: 4 }, {}],
    ['no empty log', { type: 'ack', ok: true, match: 0 }, {}],
    ['no missing index', { type: 'ack', ok: true }, {}],
    ['no index that it does not hold', { type: 'bare', ok: true }, {}],
    ['nothing that its kind does not promise', { type: 'other', ok: true, match: 4 }, {}],
    ['no later term than its own', { type: 'other', term: 2 }, { term: 2 }],
  ])('%s', (_, body, claims) => {
    expect(read({ term: 5, ...body }).claims).toEqual({ ...ONLY_THE_DISK, ...claims });
  });

  test.each([{ type: 'beat' }, { type: 'termless', term: 5 }, { type: 'new', term: 5 }])(
    'nothing without a known term: %j',
    (body) => {
      expect(read(body).claims).toBeNull();
    },
  );

  test.each([
    ['durable', [5, 1], [5, 1], { term: 5, vote: 1 }],
    ['never written', [3, NONE], [3, NONE], { term: 5, vote: 1 }],
    ['written for an earlier term', [3, NONE], [4, 1], { term: 5, vote: 1 }],
    ['written for another server', [3, NONE], [5, 2], { term: 5, vote: 1 }],
    ['still being written', [3, 1], [5, 1], {}],
    ['still being written, after its term', [5, NONE], [5, 1], { term: 5 }],
  ])("a candidate's own vote unless it is under way: %s", (_, durable, last, claims) => {
    const [safe, written] = [durable, last].map(([term, vote]) => ({ term, vote }));
    expect(read({ type: 'ask', term: 5 }, { safe, written }).claims).toEqual({
      ...ONLY_THE_DISK,
      ...claims,
    });
  });
});

describe('the reply to a call', () => {
  const ask = message('RequestVote', { type: 'ask', term: 5 }, 1);
  const append = (fields: object) =>
    message('AppendEntries', { type: 'append', term: 5, prev: 2, ...fields }, 1);

  test('consents in the term of its request, and refuses in its own', () => {
    expect(read({ ok: true, term: 1 }, { request: ask })).toEqual({
      type: 'RequestVoteReply',
      body: { ok: true, term: 1 },
      call: -1,
      claims: { term: 5, vote: 2, match: 0 },
    });
    expect(read({ ok: false, term: 1 }, { request: ask }).claims.term).toBe(1);
  });

  test('acknowledges the last entry of its request, if that has any', () => {
    const claimsFor = (fields: object) => read({ ok: true }, { request: append(fields) }).claims;
    expect(claimsFor({ entries: ['a', 'b'] })).toEqual({ term: 5, vote: NONE, match: 4 });
    expect(claimsFor({ entries: [] })).toEqual(ONLY_THE_DISK);
    expect(claimsFor({ entries: null })).toEqual(ONLY_THE_DISK);
    expect(claimsFor({ type: 'beat', entries: ['a'] })).toEqual(ONLY_THE_DISK);
    expect(claimsFor({ type: 'new', entries: ['a'] })).toBeNull();
  });

  test.each<[Kind, Kind]>([
    ['InstallSnapshot', 'InstallSnapshotReply'],
    ['Other', 'OtherReply'],
  ])('of an unlearned %s is %s, whatever its fields', (kind, type) => {
    const request = message(kind, {}, 1);
    expect(read({ granted: true }, { request })).toMatchObject({ type, claims: null });
  });

  test('is shown to the options with its request', () => {
    const overrides = {
      kind: (_, request) => (request === ask.body ? 'append reply' : undefined),
      claims: (body, from, to, request) => ({ term: request.term, vote: to, match: body.n + from }),
    } as MessageOverrides;
    expect(read({ n: 6 }, { request: ask, overrides })).toMatchObject({
      type: 'AppendEntriesReply',
      claims: { term: 5, vote: 2, match: 7 },
    });
  });
});

describe('the options', () => {
  const vote = { type: 'vote', term: 5, ok: true };

  test('leave a message to what was learned', () => {
    const overrides = { kind: () => undefined, claims: () => undefined };
    expect(read(vote, { overrides })).toMatchObject({
      type: 'RequestVoteReply',
      claims: { vote: 2 },
    });
    expect(read({ entries: [] }, { overrides }).type).toBe('Other');
  });

  test('can withdraw the claims of a message, directly or by changing its kind', () => {
    expect(read(vote, { overrides: { claims: () => null } }).claims).toBeNull();
    expect(read(vote, { overrides: { kind: () => null } })).toMatchObject({
      type: 'Other',
      claims: null,
    });
  });

  test('may return only the listed kinds', () => {
    expect(() => read(vote, { overrides: { kind: () => 'ballot' as never } })).toThrow(
      /returned 'ballot'; expected null or one of vote request, .*, snapshot reply$/,
    );
  });
});

test('a sum adds numbers, lengths and its offset, and is NaN with any other field', () => {
  const sum = { paths: [['a', 'n'], ['list']], offset: -1 };
  expect(sumIn({ a: { n: 5 }, list: [0, 0] }, sum)).toBe(6);
  expect(sumIn({ a: { n: 'n5' }, list: [] }, sum)).toBeNaN();
});

test('the digest of a message depends on its body and its call', () => {
  const digestOf = (n: number, call: number) => digestMessage(message('Other', { n }, call));
  expect(new Set([digestOf(1, 1), digestOf(1, 1), digestOf(2, 1), digestOf(1, -1)]).size).toBe(3);
});

test.each<[Kind, unknown, string]>([
  [
    'RequestVote',
    { type: 'rv', term: 2, note: 'rv', op: 1 },
    'RequestVote term 2, note "rv", op 1',
  ],
  ['Other', { type: 'ping' }, 'ping'],
  ['Other', { n: 1 }, 'Other n 1'],
  ['Other', 7, 'Other 7'],
  ['Heartbeat', ['hb', { n: 1 }], 'Heartbeat n 1'],
  ['Heartbeat', { body: { data: { n: 1 } } }, 'Heartbeat data {n: 1}'],
  ['Heartbeat', { inner: { term: 1 }, data: [1] }, 'Heartbeat term 1, data [1]'],
  ['Heartbeat', { prev: { term: 1 } }, 'Heartbeat prev {term: 1}'],
  [
    'Heartbeat',
    { metadata: { n: 1 }, dataset: { n: 1 } },
    'Heartbeat metadata {n: 1}, dataset {n: 1}',
  ],
])('%s %j is described as %s', (type, body, text) => {
  expect(describeMessage(message(type, body))).toBe(text);
});

test('the entries of an append are the last field of its index, however many it has', () => {
  const vocabulary = new Vocabulary({});
  const index = { paths: [['base'], ['prev'], ['entries']], offset: 0 };
  const request = message('AppendEntries', { term: 5, base: 1, prev: 2, entries: ['a'] }, 1);
  vocabulary.forms.set('', Array(12).fill(reading('AppendEntries', { index })));
  vocabulary.replies.set('AppendEntries', READINGS.bare);
  const safe = { term: 5, vote: NONE };
  const sent = { to: 2, body: { ok: true }, call: -1, request, safe };
  expect(vocabulary.read(sent, 1, safe).claims.match).toBe(4);
});
