/** What calibration concludes from learning runs that are made up, so that each differs in one respect. */
import { describe, expect, jest, test } from '@jest/globals';
import { calibrate, runTrial, type Calibration, type Overrides } from './calibration.ts';
import {
  LearningRun,
  COMMANDS,
  DEFAULT_CALL_MS,
  type Sample,
  type TimerSample,
} from './learning-run.ts';
import { Form, type Kind, type Reading } from './messages.ts';

const SERVER = { usesStorage: true, methods: [], shown: {}, follower: {} };
/** Servers are numbered from 1. */
const UNUSED = {};
const FIVE_SERVERS = {
  peers: [1, 2, 3, 4, 5],
  bootstrap: { voters: [1, 2, 3], outgoing: [], learners: [4] },
};

/** The records of a run. `server` changes the first server, and `members` is the run of five servers. */
interface Records extends Partial<Omit<LearningRun, 'timers'>> {
  readonly timers?: readonly TimerSample[];
  readonly server?: object;
  readonly members?: Partial<LearningRun>;
  readonly executes?: boolean;
}

function learnFrom(records: Records, overrides: Overrides = {}): Calibration {
  const { timers = [], server, members, provoked = [], executes, ...rest } = records;
  jest.spyOn(LearningRun.prototype, 'play').mockImplementation(function (this: LearningRun, given) {
    const five = given.peers.length === 3 ? undefined : given;
    const servers = [UNUSED, { ...SERVER, ...server }, { ...SERVER, usesStorage: false }];
    const learned = { servers, timers: new Map(timers.entries()), ...rest };
    Object.assign(this, { problem: null }, five === undefined ? learned : members);
    if (five !== undefined) expect(five).toEqual(FIVE_SERVERS);
    if (executes) this.conventions.executes = true;
  });
  jest.spyOn(LearningRun.prototype, 'provokeRefusals').mockImplementation(function (
    this: LearningRun,
  ) {
    this.provoked.push(...provoked);
  });
  return calibrate(
    structuredClone(runTrial(null, overrides, { options: {}, sharesClock: false })),
    overrides,
  );
}

type Details = Partial<Sample['sender'] & Pick<Sample, 'request' | 'isStale' | 'from' | 'to'>> & {
  readonly call?: number;
};

/** By default, a one-way message from n1, which is in term 2 and has voted for the receiver n2. */
function sent(kind: Kind, body: object, details: Details = {}): Sample {
  const { request = null, isStale = false, call = 0, from = 1, to = 2, ...state } = details;
  const sender = { role: 'follower', term: 2, votedFor: 2, lastIndex: 0, ...state } as const;
  return {
    from,
    to,
    kind,
    request,
    isStale,
    sender,
    message: { type: kind, body, call, claims: null },
  };
}

/** How the messages with the form of `sample` are read. */
function readingOf(sample: Sample, records: Records): Reading {
  const { vocabulary } = learnFrom(records).conventions;
  if (sample.message.call < 0) return vocabulary.replies.get(sample.request.kind);
  const { tag, number } = new Form(sample.message.body);
  return vocabulary.forms.get(tag)[number];
}

const vote = (fields: object, details?: Details) =>
  sent('RequestVoteReply', { type: 'vote', term: 2, ...fields }, details);

describe('the term of a message', () => {
  const termOf = (kind: Kind, ...bodies: object[]) => {
    const messages = bodies.map((body) => sent(kind, body));
    return readingOf(messages[0], { messages }).term;
  };

  test("is the field of that name which always holds the sender's term", () => {
    const bodies = [2, 1].map((term) => ({ id: 2, term, args: { currentTerm: 2 } }));
    expect(termOf('RequestVote', ...bodies)).toEqual(['args', 'currentTerm']);
    expect(termOf('RequestVote', { term: 1 })).toBeNull();
  });

  test.each<Kind>(['PreVote', 'InstallSnapshot', 'Other'])('is not read in %s', (kind) => {
    expect(termOf(kind, { term: 2 })).toBeNull();
  });
});

test('a form that two kinds share is not read, unlike two forms with one tag', () => {
  const [ask, beat] = [sent('RequestVote', { term: 2 }), sent('Heartbeat', { term: 2 })];
  const append = sent('AppendEntries', { term: 2, entries: [] });
  const messages = [ask, beat, append];
  expect(readingOf(ask, { messages })).toEqual({
    kind: 'Other',
    term: null,
    consent: null,
    index: null,
  });
  expect(readingOf(append, { messages })).toMatchObject({ kind: 'AppendEntries', index: null });
});

describe('the flag of a vote', () => {
  const flagOf = (messages: Sample[], provoked: Sample[] = [], ignored: Kind[] = []) => {
    const { consent } = readingOf(messages[0], { messages, provoked, ignored: new Set(ignored) });
    return consent && `${consent.path.join('.')}: ${consent.value}`;
  };
  const [yes, no] = [vote({ granted: true }), vote({ granted: false }, { votedFor: 3 })];

  test('must change in a refusal, whether that was provoked or not', () => {
    expect([flagOf([yes], [no]), flagOf([yes, no])]).toEqual(['granted: true', 'granted: true']);
    expect(flagOf([yes], [sent('AppendEntriesReply', { granted: false })])).toBeNull();
  });

  test('must have granted a vote', () => {
    expect(flagOf([no])).toBeNull();
  });

  test('is not believed if a server set it after voting for another', () => {
    expect(flagOf([yes, vote({ granted: true }, { votedFor: 3 })], [no])).toBeNull();
    expect(flagOf([yes, vote({ granted: true }, { votedFor: 0 })], [no])).toBe('granted: true');
  });

  test('has a name that suggests consent or dissent', () => {
    const named = (name: string, value = true) =>
      flagOf([vote({ [name]: value })], [vote({ [name]: !value })]);
    const names = ['ok', 'vote', 'voted', 'agreed', 'book', 'okay', 'isLeader'];
    expect(names.filter((name) => named(name) !== null)).toEqual(names.slice(0, 4));
    const nested = (denied: boolean) => vote({ body: { denied } });
    expect(flagOf([nested(false)], [nested(true)])).toBe('body.denied: false');
  });

  test('is the one that changes most often', () => {
    const wrapped = (ok: boolean, granted: boolean) => vote({ ok, body: { granted } });
    const refusals = [wrapped(true, false), wrapped(false, false)];
    expect(flagOf([wrapped(true, true)], refusals)).toBe('body.granted: true');
  });

  test('may be constant if it is the only flag and the class refuses by silence', () => {
    const counted = vote({ granted: true, result: 1 });
    expect(flagOf([counted, counted], [], ['RequestVote'])).toBe('granted: true');
    expect(flagOf([yes], [], ['AppendEntries'])).toBeNull();
    expect(flagOf([vote({ ok: true, granted: true })], [], ['RequestVote'])).toBeNull();
    const ack = sent('AppendEntriesReply', { ok: true }, { votedFor: 3 });
    expect(flagOf([ack], [], ['AppendEntries'])).toBe('ok: true');
  });

  test('is not looked for in other messages', () => {
    expect(flagOf([true, false].map((ok) => sent('PreVoteReply', { ok })))).toBeNull();
  });
});

interface Replication {
  /** The fields of an append of `count` entries after index `prev`, and those of its reply. */
  readonly append?: (prev: number, count: number) => object;
  readonly reply?: (last: number, own: number, count: number) => object;
  readonly isCalled?: boolean;
  /** Whether the first append is delivered again at the end. */
  readonly repeats?: boolean;
  readonly counts?: readonly number[];
}

/** A run in which a follower accepts some appends, and refuses one when it is provoked. */
function replication(options: Replication = {}): Records {
  const { append = (prev) => ({ prev }), reply = (match) => ({ match }) } = options;
  const { isCalled = false, repeats = true, counts = [1, 0, 2] } = options;
  const answer = (request: Sample, last: number, own: number, count: number, isStale = false) => {
    const body = { type: 'ack', term: 2, ok: true, ...reply(last, own, count) };
    return sent('AppendEntriesReply', body, {
      request,
      lastIndex: own,
      isStale,
      call: isCalled ? -1 : 0,
    });
  };
  let lastIndex = 0;
  const messages = counts.flatMap((count) => {
    const body = {
      type: 'append',
      term: 2,
      entries: Array(count).fill(0),
      ...append(lastIndex, count),
    };
    const request = sent('AppendEntries', body, { call: Number(isCalled) });
    lastIndex += count;
    return [request, answer(request, lastIndex, lastIndex, count)];
  });
  if (repeats) messages.push(answer(messages[0], counts[0], lastIndex, counts[0], true));
  return { messages, provoked: [sent('AppendEntriesReply', { ok: false })] };
}

/** The index that is read in the first message of a kind, as `field + field + offset`. */
function indexIn(kind: Kind, records: Records): string | null {
  const { index } = readingOf(
    records.messages.find((each) => each.kind === kind),
    records,
  );
  return index && [...index.paths.map((path) => path.join('.')), index.offset].join(' + ');
}

describe('the last index of an append', () => {
  test.each<[string, Replication['append'], string | null]>([
    ['the previous index', (prev) => ({ prev }), 'prev + entries + 0'],
    ['the next index', (prev) => ({ next: prev + 1 }), 'next + entries + -1'],
    ['an index from 0', (prev) => ({ idx: prev - 1 }), 'idx + entries + 1'],
    ['the likelier name', (n) => ({ n, log: { prev: n }, m: n }), 'log.prev + entries + 0'],
    ['the likelier name first', (n) => ({ prev: n, n }), 'prev + entries + 0'],
    [
      'a field that one append lacks',
      (prev, count) => (count === 1 && prev > 0 ? {} : { prev }),
      'prev + entries + 0',
    ],
    [
      'no term, commit or id',
      (n) => ({ prevTerm: n, a: { commit: n }, id: n, commit: { n } }),
      null,
    ],
    ['no field that is wrong once', (prev) => ({ prev: prev === 3 ? 9 : prev }), null],
  ])('is found by %s', (_, append, index) => {
    expect(indexIn('AppendEntries', replication({ append, counts: [1, 0, 2, 1] }))).toBe(index);
  });

  test('is not found in a heartbeat, nor by a single index', () => {
    const append = (prev: number, count: number) => ({ prev: count === 0 ? 9 : prev });
    expect(indexIn('AppendEntries', replication({ append }))).toBe('prev + entries + 0');
    expect(indexIn('AppendEntries', replication({ counts: [1, 0] }))).toBeNull();
    const request = sent('AppendEntries', { prev: 1 });
    const messages = [request, sent('AppendEntriesReply', { ok: true }, { request })];
    expect(indexIn('AppendEntries', { messages })).toBeNull();
  });
});

describe('the index that a reply acknowledges', () => {
  const acknowledged = (options: Replication) =>
    indexIn('AppendEntriesReply', replication(options));

  test.each<[string, Replication['reply'], string | null]>([
    ['the last index of the request', (index) => ({ index }), 'index + 0'],
    ['the next index', (last) => ({ idx: last + 1 }), 'idx + -1'],
    ['two fields', (last, _, n) => ({ prev: last - n, n }), 'prev + n + 0'],
    [
      'the end of the log, under a name that promises it',
      (_, own) => ({ a: { match: own } }),
      'a.match + 0',
    ],
    ['the end of the log, under another name', (_, own) => ({ lastAck: own }), null],
    ['a term or an id', (last) => ({ lastTerm: last, id: last }), null],
    ['a list', (last) => ({ match: Array(last).fill(0) }), null],
    ['half of the index', (last) => ({ half: last / 2 }), null],
    [
      'a number that is wrong in the repeat',
      (last, own) => ({ match: last < own ? 9 : last }),
      null,
    ],
  ])('with %s is %p', (_, reply, index) => {
    expect(acknowledged({ reply })).toBe(index);
  });

  test('needs a promising name unless a repeated append has told it from the end of the log', () => {
    expect(acknowledged({ repeats: false })).toBe('match + 0');
    expect(acknowledged({ repeats: false, reply: (index) => ({ index }) })).toBeNull();
  });

  test('is checked against the accepted appends, in any order of the messages', () => {
    const { messages } = replication({ reply: (index) => ({ index }) });
    const reply = (fields: object, request: Sample | null) =>
      sent('AppendEntriesReply', { type: 'ack', index: 9, ...fields }, { request, isStale: true });
    const others = [reply({ ok: false }, messages[0]), reply({ ok: true }, null)];
    expect(indexIn('AppendEntriesReply', { messages: [...others, ...messages] })).toBe('index + 0');
  });

  test('must also be right while the log is empty', () => {
    const counts = [0, 1, 2];
    expect(acknowledged({ counts })).toBe('match + 0');
    expect(
      acknowledged({ counts, reply: (last) => ({ match: last === 0 ? 9 : last }) }),
    ).toBeNull();
  });

  test('is not learned from replies that all have the same index', () => {
    const reply = (match: number) => ({ match, ok: match === 1 });
    expect(acknowledged({ reply, repeats: false })).toBeNull();
  });
});

const timer = (ms: number, outcome: TimerSample['outcome'], more: Partial<TimerSample> = {}) =>
  ({ ms, outcome, site: 'a', kind: 'timeout', followsRequest: false, ...more }) as TimerSample;
const TIMERS = [timer(150, 'election'), timer(280, 'election'), timer(50, 'heartbeat')];

/** A run from which everything can be learned. */
function complete(options: Replication = {}): Records {
  const { messages, provoked } = replication(options);
  const others = [sent('RequestVote', { type: 'ask' }), vote({ granted: true }), sent('Other', {})];
  return {
    messages: [...messages, ...others],
    provoked: [...provoked, vote({ granted: false })],
    timers: TIMERS,
    written: [{ term: 1, data: COMMANDS[0] }],
  };
}

describe('a calibration', () => {
  test('says what it has learned', () => {
    const calibration = learnFrom(complete({ reply: (last) => ({ a: { next: last + 1 } }) }));
    expect(calibration.notes).toEqual([
      'learned: AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply; a vote is `granted: true`; `ok: true` acknowledges `a.next - 1`; a command is `data` of an entry; election timeout 150 to 280 ms; heartbeat 50 ms',
    ]);
    expect(calibration).toMatchObject({
      readsVotes: true,
      readsAcknowledgements: true,
      findsWrites: true,
    });
    expect(calibration).toMatchObject({
      hasFailed: false,
      stalledBecause: undefined,
      ownStore: undefined,
    });
  });

  test('says what it has not learned, and which option helps', () => {
    const calibration = learnFrom({});
    expect(calibration.notes).toEqual([
      'not learned: which message is RequestVote (option `kind`); which message is AppendEntries (option `kind`); which replies grant a vote (option `claims`); what a reply acknowledges (option `claims`); the election timer (option `timer`); the heartbeat timer (option `timer`); where an entry holds its command (option `content`)',
    ]);
    expect(calibration).toMatchObject({
      readsVotes: false,
      readsAcknowledgements: false,
      findsWrites: false,
    });
    expect(calibration.conventions.entries).toMatchObject({ path: ['command'], isText: false });
  });

  test('reads a reply without an index only if it answers a call', () => {
    const bare = { reply: () => ({}), isCalled: true };
    expect(learnFrom(complete(bare)).notes[0]).toContain(
      'acknowledges `prev + entries` of the request;',
    );
    const append = (prev: number) => ({ prev: prev - 1 });
    expect(learnFrom(complete({ ...bare, append })).notes[0]).toContain('`prev + entries + 1`');
    expect(learnFrom(complete({ ...bare, isCalled: false })).readsAcknowledgements).toBe(false);
    expect(learnFrom(complete({ ...bare, append: () => ({}) })).readsAcknowledgements).toBe(false);
  });

  test.each([
    ['has failed', { problem: 'it threw' }],
    ['has no typed storage', { server: { usesStorage: false } }],
  ])('provokes no refusal if the class %s', (_, records) => {
    expect(learnFrom({ ...complete(), ...records })).toMatchObject({
      readsVotes: false,
      readsAcknowledgements: false,
    });
  });

  test('counts a kind of reply as read if the option `claims` answers for one of them', () => {
    const request = sent('RequestVote', { n: 1 });
    const messages = [
      vote({}, { request }),
      vote({}, { request, call: -1 }),
      sent('AppendEntriesReply', {}, { request }),
    ];
    const claims = (_body, _from, _to, asked) => (asked?.n === 1 ? null : undefined);
    expect(learnFrom({ messages }, { claims })).toMatchObject({
      readsVotes: true,
      readsAcknowledgements: false,
    });
    expect(learnFrom({}, { claims })).toMatchObject({
      readsVotes: true,
      readsAcknowledgements: true,
    });
  });

  test('names the reason for a run that ended early', () => {
    const failed = learnFrom({ problem: 'it threw' });
    expect([failed.hasFailed, failed.notes[0]]).toEqual([
      true,
      'a run without faults stopped early: it threw',
    ]);
    const leaderless = { problem: 'no leader', hasNoLeader: true };
    expect(learnFrom(leaderless).notes).toEqual([
      'even without faults, three servers sent no message',
    ]);
    expect(learnFrom({ ...leaderless, messages: [vote({})] }).stalledBecause).toMatch(
      /kept no leader$/,
    );
  });

  test('tells what any server shows and reports', () => {
    const server = { shown: { commitIndex: 0 }, follower: { reportsIndices: true } };
    expect(learnFrom({ server })).toMatchObject({
      showsCommit: true,
      showsMatch: false,
      reports: { indices: true, states: false },
    });
    // Nothing is known to be missing from a server that has not started.
    expect(learnFrom({ server: { shown: null, follower: { reportsStates: true } } })).toMatchObject(
      {
        hasStarted: true,
        showsLeader: true,
        reports: { indices: false, states: true },
      },
    );
    expect(learnFrom({ servers: [UNUSED, { ...SERVER, shown: null }] }).hasStarted).toBe(false);
  });

  test('looks for writes in place of commands if the class has its own store', () => {
    const { findsWrites, ownStore } = learnFrom({ ...complete(), executes: true });
    expect([findsWrites, ownStore]).toEqual([false, { isLoggedAs: expect.any(Function) }]);
  });
});

describe('the initial members', () => {
  const server = { methods: ['reconfigure'] };
  const append = (from: number, to: number) => sent('AppendEntries', {}, { from, to });

  test.each([
    ['a learner', [append(1, 2), append(1, 4), sent('RequestVote', {}, { to: 5 })], undefined],
    ['only voters', [append(1, 2)], 'voters'],
    ['an outsider', [append(1, 4), append(1, 5)], 'everyone'],
    ['the followers of an outsider', [append(5, 1)], 'everyone'],
  ])('follow from appends that reach %s', (_, messages, expected) => {
    const { initialMembers, notes } = learnFrom({ server, members: { messages } });
    expect([initialMembers, notes.length]).toEqual([expected, expected === undefined ? 1 : 2]);
  });

  test.each<[string, Records]>([
    ['cannot reconfigure', {}],
    ['has no typed storage', { server: { ...server, usesStorage: false } }],
    ['fails with three servers', { server, problem: 'it threw' }],
    ['fails with five servers', { server, members: { problem: 'it threw' } }],
  ])('are not restricted if the class %s', (_, records) => {
    expect(learnFrom(records).initialMembers).toBeUndefined();
  });
});

describe('a timer', () => {
  const meanings = (timers: TimerSample[], delays: number[], overrides?: Overrides, site = 'a') => {
    const { timerMeaning } = learnFrom({ timers }, overrides).conventions;
    return delays.map((ms) => timerMeaning({ site, ms } as never));
  };
  const idle = (ms: number, count: number): TimerSample[] => Array(count).fill(timer(ms, 'other'));

  test('starts an election from half of the shortest delay that did', () => {
    expect(meanings(TIMERS, [74, 75, 900])).toEqual([null, 'election', 'election']);
  });

  test('is a heartbeat near the delays that were', () => {
    const timers = [timer(40, 'heartbeat'), timer(50, 'heartbeat')];
    expect(meanings(timers, [29, 30, 60, 61])).toEqual([null, 'heartbeat', 'heartbeat', null]);
  });

  test('means nothing if it fired three times without effect', () => {
    expect(meanings([...TIMERS, ...idle(200, 2), ...idle(500, 3)], [200, 500])).toEqual([
      'election',
      null,
    ]);
  });

  test('is a tick if it mostly does nothing and sometimes starts an election', () => {
    const timers = [timer(10, 'election'), ...idle(10, 3)];
    expect(meanings(timers, [10, 200])).toEqual(['tick', null]);
    const { notes, longestElectionMs } = learnFrom({ timers, firstElectionMs: 170 });
    expect([notes[0], longestElectionMs]).toEqual(['learned: tick 10 ms', 340]);
    expect(notes[1]).not.toContain('timer');
  });

  test('is judged by its own callback, and the timeout of a call is none', () => {
    const timers = [
      ...TIMERS,
      timer(900, null, { site: 'b' }),
      timer(20, 'election', { kind: 'call' }),
    ];
    expect(meanings(timers, [150], {}, 'b')).toEqual([null]);
    expect(meanings(timers, [150], {}, 'unseen')).toEqual([null]);
    expect(meanings(timers, [20])).toEqual([null]);
    expect(
      learnFrom({ timers: [...timers, timer(700, null, { kind: 'call' })] }).longestElectionMs,
    ).toBe(280);
  });

  test('means what the option `timer` says, if it says anything', () => {
    const overrides = { timer: (ms) => ({ 150: null, 7: 'tick' })[ms] };
    expect(meanings(TIMERS, [150, 7, 50], overrides)).toEqual([null, 'tick', 'heartbeat']);
  });
});

describe('the clock of a class', () => {
  const scaleOf = (electionMs: number, ...others: TimerSample[]) =>
    learnFrom({
      timers: [timer(electionMs, 'election'), timer(electionMs * 2, 'election'), ...others],
    }).conventions.usPerMs;
  const deadline = (ms: number, more: Partial<TimerSample> = {}) =>
    timer(ms, null, { site: 'b', followsRequest: true, ...more });

  test.each([
    [1, 100_000],
    [139, 2_000],
    [140, 1_000],
    [400, 1_000],
    [401, 500],
    [1_000_000, 5],
  ])('with an election timeout of %i ms takes %i µs for a millisecond', (electionMs, usPerMs) => {
    expect(scaleOf(electionMs)).toBe(usPerMs);
  });

  test('is unchanged if no election timeout is known', () => {
    expect(learnFrom({})).toMatchObject({ conventions: { usPerMs: 1_000 }, longestElectionMs: 0 });
  });

  test.each<[string, number, TimerSample[], number]>([
    ['a deadline that a round trip meets', 150, [deadline(100)], 1_000],
    ['the shortest deadline', 150, [deadline(99), deadline(500)], 2_000],
    ['a deadline, until elections take too long', 160, [deadline(2)], 10_000],
    ['a deadline, up to the largest factor', 4, [deadline(2)], 100_000],
    ['the timeout of a call', 150, [deadline(90, { site: 'a', kind: 'call' })], 2_000],
    ['the default timeout of a call', 8_000, [deadline(DEFAULT_CALL_MS, { kind: 'call' })], 100],
    ['no timer without a request', 150, [deadline(50, { followsRequest: false })], 1_000],
    ['no interval', 150, [deadline(50, { kind: 'interval' })], 1_000],
    ['no timer that only yields', 150, [deadline(1)], 1_000],
    ['no heartbeat', 150, [deadline(50, { outcome: 'heartbeat' })], 1_000],
  ])('slows down for %s', (_, electionMs, others, usPerMs) => {
    expect(scaleOf(electionMs, ...others)).toBe(usPerMs);
  });

  test('is mentioned if it is changed, and so is a longer default timeout of calls', () => {
    const noteOf = (...timers: TimerSample[]) => learnFrom({ timers }).notes[0];
    const [slow, call] = [
      timer(60_000, 'election'),
      timer(DEFAULT_CALL_MS, null, { kind: 'call' }),
    ];
    expect(noteOf(timer(100, 'election'), call)).toMatch(/runs 2 times slower .* scenarios$/);
    expect(noteOf(slow)).toMatch(/runs 200 times faster .* scenarios$/);
    expect(noteOf(slow, call)).toMatch(/; `call` waits 20000 ms by default$/);
    expect(learnFrom({ timers: TIMERS }).callTimeoutMs).toBe(1_000);
  });
});

test('the replies to calls are told apart by their requests, even if they look alike', () => {
  const replies = (kind: Kind, asked: Kind) =>
    [true, false].map((ok) => sent(kind, { ok }, { request: sent(asked, {}), call: -1 }));
  const messages = [
    ...replies('RequestVoteReply', 'RequestVote'),
    ...replies('AppendEntriesReply', 'AppendEntries'),
  ];
  expect([0, 2].map((at) => readingOf(messages[at], { messages }).kind)).toEqual([
    'RequestVoteReply',
    'AppendEntriesReply',
  ]);
});

test('a flag of dissent is found at any depth', () => {
  const messages = [false, true].map((rejected) => vote({ rejected }));
  expect(readingOf(messages[0], { messages }).consent).toEqual({
    path: ['rejected'],
    value: false,
  });
});
