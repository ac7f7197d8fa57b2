import { describe, expect, test } from '@jest/globals';
import { logOf, matches, send, Sketch, votersOf } from '../../test/reports/sketch.ts';
import { inputRow, joinVotes, rowsOf } from './rows.ts';

/** Prints a row with its kind, and with what a trace needs to find its line. */
function print({ event, kind, text, keys, action, fields = [], isLoss, isFirst }) {
  const watched = fields.map(({ name }) => name).join();
  const notes = [
    keys.join(),
    action,
    watched && `watches ${watched}`,
    isLoss && 'loss',
    isFirst && 'first',
  ];
  return `#${event} ${kind}: ${text} [${notes.filter(Boolean).join('; ')}]`;
}

const rows = (run, subject, node = 1) => rowsOf(run.fail(), node, subject).map(print);
const texts = (run, subject, node = 1) =>
  rowsOf(run.fail(), node, subject).map(({ event, text }) => `#${event} ${text}`);

describe('elections', () => {
  const terms = () =>
    new Sketch()
      .fire(1, { term: 1, votedFor: 1, role: 'candidate' })
      .fire(1, { role: 'leader' })
      .fire(1, { term: 2 })
      .fire(1, { term: 3, votedFor: 0, role: 'follower' })
      .fire(1, { votedFor: 2 })
      .fire(1, { votedFor: 0 });

  test('the history of the term has every term, vote and leadership', () => {
    expect(rows(terms(), { term: true })).toEqual([
      '#0 change: enters term 1 [term=1; term; watches term]',
      '#0 change: votes for itself in term 1 [vote=1; votedFor; watches vote]',
      '#1 change: becomes leader of term 1 [role=leader; role; watches role]',
      '#2 change: enters term 2 [term=2; term; watches term]',
      '#2 change: has a vote for itself in term 2 [vote=1; watches vote]',
      '#2 change: goes on leading in term 2 [term=2; term; watches term]',
      '#3 change: enters term 3 [term=3; term; watches term]',
      '#3 change: stops leading term 2 [role=follower; role; watches role]',
      '#4 change: votes for n2 in term 3 [vote=2; votedFor; watches vote]',
      '#5 change: clears its vote in term 3 [vote=0; votedFor; watches vote]',
    ]);
  });

  test('the history of one election ends with its term, and keeps later roles as context', () => {
    expect(
      rowsOf(terms().fail(), 1, { vote: 1 }).map(({ kind, text }) => `${kind}: ${text}`),
    ).toEqual([
      'change: enters term 1',
      'change: votes for itself in term 1',
      'change: becomes leader of term 1',
      'change: enters term 2',
      'change: has a vote for itself in term 2',
      'role: goes on leading in term 2',
      'role: stops leading term 2',
    ]);
  });

  test('a vote shares the row of its term only if one function has changed both', () => {
    const [term, vote, leads, next, kept] = rowsOf(terms().fail(), 1, { term: true });
    const joined = (pair, ...frames) =>
      joinVotes(pair.map((row, at) => ({ ...row, stack: frames.slice(at, at + 1) }))).map(
        ({ text }) => text,
      );
    expect(joined([term, vote], { function: 'f', line: 1 }, { function: 'f', line: 2 })).toEqual([
      'enters term 1 and votes for itself',
    ]);
    expect(joined([next, kept])).toEqual(['enters term 2 with a vote for itself']);
    expect(joined([term, vote], { line: 1 }, { line: 2 })).toHaveLength(2);
    for (const pair of [
      [vote, term],
      [term, kept],
      [{ ...leads, event: 0 }, vote],
      [term, { ...leads, event: 0 }],
    ])
      expect(joined(pair)).toHaveLength(2);
  });

  test('a candidate has the replies that reach it in that term, until it leads', () => {
    const run = new Sketch()
      .fire(2, { does: [send(1, 'Voted', { term: 1, vote: 1 })] })
      .deliver(2, 1, { term: 2 })
      .fire(3, { does: [send(1, 'Voted', { term: 2 })] })
      .deliver(3, 1)
      .fire(3, { does: [send(1, 'Ack')] })
      .deliver(3, 1)
      .deliver(2, 1, { role: 'leader' })
      .deliver(2, 1);
    expect(rows(run, { vote: 2 })).toEqual([
      '#1 change: enters term 2 [term=2; term; watches term]',
      '#3 input: receives Voted of term 2 from n3 [input; first]',
      '#6 input: receives the vote of n2 for term 1 [input; first]',
      '#6 change: becomes leader of term 2 [role=leader; role; watches role]',
    ]);
  });

  test("a reply with a vote has one row, unless another server's vote implies it", () => {
    const grant = (to, term = 1) => send(to, 'Voted', { term, vote: to });
    const run = new Sketch([
      { term: 1, votedFor: 3 },
      { term: 1, votedFor: 3 },
    ])
      .fire(1, { does: [grant(3), grant(3), grant(2, 2), send(2, 'Voted', { term: 1 })] })
      .fire(2, { does: [grant(3), grant(1)] });
    expect(rows(run, { vote: 1 })).toEqual([
      '#0 send: sends n3 its vote for term 1 [send 3 Voted; send]',
    ]);
    expect(texts(run, { vote: 1 }, 2)).toEqual(['#1 sends n1 its vote for term 1']);
  });
});

describe('entries', () => {
  test('an entry has its changes, and the commits and snapshots that pass it', () => {
    const run = new Sketch()
      .fire(1, { log: logOf([1]), commitIndex: 1 })
      .fire(1, { log: logOf([1, 1]) })
      .fire(1, { log: logOf([1, 2]) })
      .fire(1, { log: logOf([], 1) })
      .fire(1, { log: logOf([1, 1], 1), commitIndex: 2 })
      .fire(1, { commitIndex: 3 })
      .fire(1, { commitIndex: 1 })
      .fire(1, { log: logOf([1], 2) })
      .fire(1, { log: logOf([], 3) });
    expect(rows(run, { entries: [2, 9] })).toEqual([
      '#1 change: appends entry 2 of term 1 (no-op) [entry 2=1; log; watches entry 2]',
      '#2 change: overwrites with entry 2 of term 2 (no-op) [entry 2=2; log; watches entry 2]',
      '#3 change: drops entry 2 of term 2 (no-op) [entry 2=undefined; log; watches entry 2]',
      '#4 change: appends entry 2 of term 1 (no-op) [entry 2=1; log; watches entry 2]',
      '#4 change: commits up to entry 2 [commit=2; commitIndex; watches commit]',
      '#6 change: lowers its commit index to 1 [commit=1; commitIndex; watches commit]',
      '#7 change: has a snapshot up to entry 2 of term 1 [snapshot=2; write; watches snapshot]',
    ]);
  });

  test('a hidden log shows only that an entry is applied', () => {
    const run = new Sketch([], { storage: 'hidden' })
      .fire(1, { log: logOf([1]), commitIndex: 1 })
      .fire(1, { log: logOf([]), commitIndex: 0 })
      .crash(1)
      .restart(1);
    expect(rows(run, { entries: [1] })).toEqual([
      '#0 change: applies entry 1 of term 1 (no-op) [apply 1,apply null; apply]',
      '#2 crash: crashes []',
      '#3 restart: restarts [load,input; watches term,vote,last index; loss]',
    ]);
    expect(texts(run, { entries: [1], also: 'applied' })).toEqual(['#2 crashes', '#3 restarts']);
  });

  test('only the first acknowledgement of an entry in each term has a row', () => {
    const run = new Sketch();
    for (const [term, match] of [
      [1, 1],
      [1, 2],
      [1, 3],
      [2, 3],
    ])
      run.fire(1, { does: [send(2, 'Ack', { term, match })] });
    expect(texts(run, { entries: [2] })).toEqual([
      '#1 acknowledges up to entry 2 to n2',
      '#3 acknowledges up to entry 3 to n2',
    ]);
  });

  test('a match index that a leader sets is told from one that it has kept', () => {
    const run = new Sketch()
      .fire(1, { role: 'leader', term: 1, progress: matches(0, 0) })
      .fire(1, { progress: matches(0, 2) })
      .fire(1, { progress: matches(3, 2) })
      .fire(1, { progress: matches(3) })
      .fire(1, { progress: matches(3, 2) })
      .fire(1, { role: 'follower', progress: matches(3, 1) })
      .fire(1, { role: 'leader', term: 2, progress: matches(3, 3) });
    expect(rows(run, { matchOf: 2 })).toEqual([
      '#0 role: becomes leader of term 1 [role=leader,term=1; role; watches role,term]',
      '#1 change: sets the match index for n2 to 2 [match 2=2; progress; watches match 2]',
      '#4 change: has match index 2 for n2 [match 2=2; progress; watches match 2]',
      '#5 role: stops leading term 1 [role=follower; role; watches role]',
      '#6 role: becomes leader of term 2 [role=leader,term=2; role; watches role,term]',
      '#6 change: has match index 3 for n2 [match 2=3; progress; watches match 2]',
    ]);
  });
});

describe('effects', () => {
  const applied = (index, after?) => ({ type: 'storeApplied', index, after });
  const append = (token, after) => ({ type: 'appendEntries', token, after, entries: [{}] });
  const save = (token, term, votedFor) => ({ type: 'saveHardState', token, term, votedFor });

  test('an entry that is applied has one row in each step', () => {
    const apply = (first, length) => ({ type: 'apply', first, entries: Array.from({ length }) });
    const run = new Sketch()
      .fire(1, {
        does: [apply(1, 1), apply(4, 1), applied(1), applied(2, 'restore'), append(1, 1)],
      })
      .fire(1, { does: [apply(1, 2), applied(2), applied(3, 'apply')] })
      .fire(1, { does: [applied(2), { type: 'readReady', id: 'r', index: 3 }] })
      .fire(1, { does: [{ type: 'applySnapshot', snapshot: { index: 5 } }] });
    expect(rows(run, { entries: [2, 3], also: 'applied' })).toEqual([
      '#1 change: applies entry 2 [apply 2,apply null,apply 1; apply]',
      '#1 change: applies entry 3 [apply 3,apply null; apply]',
      '#2 change: applies entry 2 [apply 2,apply null; apply]',
      '#3 change: restores a snapshot up to entry 5 [applySnapshot; apply]',
    ]);
    expect(rows(run, { entries: [2, 3] })).toEqual([]);
  });

  test('an entry that is applied twice in one step has two rows', () => {
    const apply = { type: 'apply', first: 1, entries: [{}] };
    expect(
      texts(new Sketch().fire(1, { does: [apply, apply] }), { entries: [1], also: 'applied' }),
    ).toEqual(['#0 applies entry 1', '#0 applies entry 1']);
  });

  test('the writes of the subject say whether they were durable at the next crash', () => {
    const writing = (peer?) =>
      new Sketch([], peer)
        .fire(1, {
          does: [save(1, 1, 1), save(2, 2, 0), append(3, 0), append(4, 1), save(5, 2, 1)],
        })
        .persist(1, 2)
        .persist(1, 4)
        .crash(1);
    const subject = { vote: 2, entries: [2], also: 'stored' };
    expect(rows(writing().restart(1).persist(1, 5).crash(1), subject)).toEqual([
      '#0 change: begins to save term 2 and no vote (durable before the crash) [saveHardState 2; write]',
      '#0 change: begins to save entry 2 (durable before the crash) [appendEntries 4; write]',
      '#0 change: begins to save term 2 and a vote for itself [saveHardState 5; write]',
      '#3 crash: crashes []',
      '#4 restart: restarts in term 0, with no vote, without entry 2 [load,input; watches term,vote,last index]',
      '#6 crash: crashes []',
    ]);
    expect(texts(writing({ adapterTraits: { files: {} } }), subject)).toEqual([
      '#3 is killed; its files keep unsynced data',
    ]);
  });

  test('a request has its arrival and each final answer', () => {
    const returns = (id, outcome, isPending?) => ({ type: 'callReturned', id, outcome, isPending });
    const run = new Sketch()
      .ask(1, { type: 'read', id: 'other' }, { does: [returns('other', 'refused')] })
      .ask(1, { type: 'read', id: 'r' }, { does: [returns('r', 'unknown', true)] })
      .fire(1, { does: ['acknowledged', 'refused', 'unknown'].map((each) => returns('r', each)) })
      .fire(1, { does: [{ type: 'readReady', id: 'r', index: 4 }] });
    expect(rows(run, { request: 'r' })).toEqual([
      '#1 input: receives request r from a client [input; first]',
      '#2 change: answers request r with success [answer r; answer]',
      '#2 change: answers request r with a refusal [answer r; answer]',
      '#2 change: answers request r with an error [answer r; answer]',
      '#3 change: allows the read r at index 4 [answer r; answer]',
    ]);
  });
});

describe('restarts', () => {
  const HOLDING = { term: 2, votedFor: 3, log: logOf([1, 2], 1) };

  test('a restart states what the server holds of the subject, and is a loss if that differs', () => {
    const run = new Sketch([HOLDING])
      .crash(1)
      .restart(1, { commitIndex: 1 })
      .crash(1)
      .restart(1, { votedFor: 0, commitIndex: 2, log: logOf([1], 1) })
      .fire(2);
    const restarts = (subject) =>
      rowsOf(run.fail(), 1, subject).flatMap(({ kind, text, isLoss }) =>
        kind === 'restart' ? [[text, isLoss]] : [],
      );
    expect(restarts({ term: true })).toEqual([
      ['restarts in term 2', false],
      ['restarts in term 2', false],
    ]);
    expect(restarts({ vote: 2 })).toEqual([
      ['restarts in term 2, with a vote for n3', false],
      ['restarts in term 2, with no vote', true],
    ]);
    expect(restarts({ entries: [1, 2] })).toEqual([
      ['restarts with entry 1 in its snapshot, with entry 2 of term 1 (no-op)', false],
      [
        'restarts with entry 1 in its snapshot, with entry 2 of term 1 (no-op), with commit index 2',
        false,
      ],
    ]);
    expect(restarts({ entries: [3] })).toEqual([
      ['restarts with entry 3 of term 2 (no-op)', false],
      ['restarts without entry 3', true],
    ]);
  });

  test('a new disk has a row before its restart', () => {
    expect(
      rows(new Sketch([HOLDING]).crash(1).restart(1, { term: 0 }, true), { term: true }),
    ).toEqual([
      '#0 crash: crashes []',
      '#1 change: gets a new, empty disk [first]',
      '#1 restart: restarts in term 0 [load,input; watches term,vote,last index; loss]',
    ]);
  });

  test('a class with files has restarted only when it shows its state', () => {
    const adapterTraits = { files: { showsVote: false }, shownBy: ({ state }) => state };
    const loading = () =>
      new Sketch([HOLDING], { adapterTraits }).crash(1, { power: {} }).restart(1, { term: 0 });
    const subject = { vote: 2 };
    expect(
      rows(
        loading().persist(1, 1).persist(1, 2, { term: 2 }).fire(1, { term: 3, votedFor: 0 }),
        subject,
      ),
    ).toEqual([
      '#0 crash: loses power []',
      '#1 restart: begins to restart [first]',
      '#3 restart: restarts in term 2 [load,input; watches term,vote,last index]',
      '#4 change: enters term 3 [term=3; term; watches term]',
    ]);
    expect(rows(loading().persist(1, 1, { state: {} }).fire(2), subject).at(-1)).toEqual(
      '#2 restart: restarts in term 0 [load,input; watches term,vote,last index; loss]',
    );
    expect(rows(loading(), subject).at(-1)).toEqual('#1 restart: begins to restart [loss; first]');
  });
});

describe('configurations', () => {
  const entry = (...voters) => ({ kind: 'config', term: 1, configuration: votersOf(...voters) });
  const snapshot = { index: 5, configuration: votersOf(3) };
  const changing = (inputs = ['reconfigure']) =>
    new Sketch([], { inputs })
      .fire(1, { log: logOf([1]), configuration: votersOf(1, 2, 3) })
      .fire(1, { log: logOf([1, entry(1, 2), 1]) })
      .fire(1, { log: logOf([1, entry(1, 2), 1, entry(1)]), configuration: votersOf(1) })
      .fire(1, { log: logOf([1, entry(1, 2), 1, 2]) })
      .fire(1, { log: logOf([1]) })
      .fire(1, { log: logOf([], 5), does: [{ type: 'saveSnapshot', token: 1, snapshot }] });

  test('the one in the log and the one in use have separate rows', () => {
    expect(rows(changing(), { configuration: true })).toEqual([
      '#1 logged configuration: appends entry 2 of term 1 (config n1 n2) [entry 2=1; log; watches entry 2]',
      '#2 logged configuration: appends entry 4 of term 1 (config n1) [entry 4=1; log; watches entry 4]',
      '#2 used configuration: uses the configuration n1 [configuration=n1; watches configuration]',
      '#3 logged configuration: now has the configuration n1 n2 in its log [entry 4=2; log; watches entry 4]',
      '#4 logged configuration: now has the configuration n1 n2 n3 in its log [entry 2=undefined; log; watches entry 2]',
      '#5 logged configuration: now has the configuration n3 in its snapshot [snapshot=5; write; watches snapshot]',
    ]);
    expect(rows(changing(), {})).toEqual([]);
    expect(texts(changing([]), { configuration: true })).toEqual(['#2 uses the configuration n1']);
  });

  test('an entry that is the subject itself is appended only once', () => {
    expect(
      texts(changing(), { configuration: true, entries: [2] }).filter((text) =>
        /^#[13]/.test(text),
      ),
    ).toEqual([
      '#1 appends entry 2 of term 1 (config n1 n2)',
      '#3 now has the configuration n1 n2 in its log',
    ]);
  });

  test('a restart names the configuration only if it has changed', () => {
    const run = new Sketch([{ configuration: votersOf(1) }], { inputs: ['reconfigure'] })
      .crash(1)
      .restart(1)
      .crash(1)
      .restart(1, { configuration: votersOf(2), log: logOf([entry(2)]) })
      .fire(1, { log: logOf([entry(2), 1]) });
    expect(texts(run, { configuration: true })).toEqual([
      '#0 crashes',
      '#1 restarts',
      '#2 crashes',
      '#3 restarts with the configuration n2',
    ]);
    expect(texts(run, {}).at(-1)).toBe('#3 restarts');
  });
});

test('an input has a line, unless the simulator only releases a message', () => {
  const { all } = new Sketch()
    .fire(1, { does: [send(2, 'Ack', {}, 2)] })
    .persist(1, 1, { does: [send(3, 'Ack', { term: 1 })] })
    .persist(1, 2, { does: [{ type: 'log', text: 'saved' }] })
    .deliver(1, 2)
    .deliver(1, 3)
    .fail();
  expect(all.map((step) => print(inputRow(step)))).toEqual([
    '#0 input: handles its main timer [input; first]',
    '#1 input: finishes a write [input; first]',
    '#2 input: finishes the write that held its message back [first]',
    '#3 input: receives Ack from n1 [input; first]',
    '#4 input: receives Ack of term 1 from n1 [input; first]',
  ]);
});

test('a configuration that replaces a whole log of another length, term and snapshot has a row', () => {
  const log = logOf([{ kind: 'config', term: 2, configuration: votersOf(1) }], 4);
  expect(
    texts(new Sketch([], { inputs: ['reconfigure'] }).fire(1, { log }), { configuration: true }),
  ).toEqual(['#0 appends entry 5 of term 2 (config n1)']);
});

test('an entry that is replaced by another of its term has a row without a line', () => {
  const run = new Sketch([{ log: logOf([{ term: 1, command: 'x' }]) }]).fire(1, {
    log: logOf([1]),
  });
  expect(rows(run, { entries: [1] })).toEqual([
    '#0 change: overwrites with entry 1 of term 1 (no-op) []',
  ]);
});
