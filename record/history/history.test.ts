import { expect, test } from '@jest/globals';
import { linesOf, logOf, send, Sketch, votersOf } from '../../test/reports/sketch.ts';
import { selectRows, untracedHistory } from './history.ts';

const CUT = { property: 'Leader Append-Only', code: 'leader-cut-log', facts: { after: 0 } };
const VOTE = { property: 'Vote Once', code: 'second-vote', facts: { term: 1 } };
const TERM = { property: 'Monotone Term', code: 'term-fell' };
const MATCH = {
  property: 'Match Truth',
  code: 'match-not-held',
  facts: { follower: 2, matchIndex: 1 },
};
const MEMBERS = { property: 'Configuration Truth', code: 'other-configuration' };
const APPENDS = { log: logOf([1]) };

const historyOf = (run, violation) => untracedHistory(run.fail(violation).recording);
const lines = (run, violation) => linesOf(historyOf(run, violation).rows);

test('another server has only its promises to the offender, and the changes that the violation refers to', () => {
  const acks = [send(1, 'Ack', { match: 1 }), send(3, 'Ack', { match: 1 })];
  const run = new Sketch()
    .fire(2, { ...APPENDS, does: acks })
    .fire(3, APPENDS)
    .fire(3, { role: 'leader', commitIndex: 1 })
    .fire(1, APPENDS);
  expect(lines(run, { ...CUT, refersTo: [{ kind: 'first-commit', index: 1 }] })).toEqual([
    '#0 n2 acknowledges up to entry 1 to n1',
    '#2 n3 commits up to entry 1',
    '#3 n1 appends entry 1 of term 1 (no-op)',
  ]);
});

test('the servers that the violation names have all their rows', () => {
  const run = new Sketch().fire(2, APPENDS).fire(3, APPENDS).fire(1, APPENDS);
  const nodes = (violation) => historyOf(run, violation).rows.map(({ node }) => node);
  expect(nodes(CUT)).toEqual([1]);
  expect(nodes(MATCH)).toEqual([2, 1]);
  expect(nodes({ ...CUT, refersTo: [{ kind: 'elected', server: 3, term: 9 }] })).toEqual([3, 1]);
});

test('a server that has voted for the offender in the disputed term has all its rows', () => {
  const run = new Sketch()
    .fire(2, { term: 1, votedFor: 1 })
    .fire(3, { term: 1, votedFor: 3 })
    .fire(3, { term: 2, votedFor: 1 })
    .fire(1);
  expect(historyOf(run, VOTE)).toEqual({
    subject: 'the votes of term 1',
    isTraced: false,
    rows: [
      { event: 0, node: 2, text: 'enters term 1 and votes for n1', stack: [], isContext: false },
      { event: 3, node: 1, text: 'handles its main timer', stack: [], isContext: false },
    ],
  });
});

test('of the time before the first change, only a role that still holds and a loss remain', () => {
  const leading = (views?) => new Sketch(views).fire(1, { role: 'leader' }).fire(1, { term: 1 });
  const lost = { role: 'follower', log: logOf([]) };
  expect(lines(leading().fire(1, APPENDS), CUT)).toEqual([
    '#1 n1 goes on leading in term 1',
    '#2 n1 appends entry 1 of term 1 (no-op)',
  ]);
  expect(lines(leading().crash(1).restart(1, lost).fire(1, APPENDS), CUT)).toEqual([
    '#4 n1 appends entry 1 of term 1 (no-op)',
  ]);
  expect(lines(leading([APPENDS]).crash(1).restart(1, lost).fire(1, APPENDS), CUT)).toEqual([
    '#3 n1 restarts without entry 1',
    '#4 n1 appends entry 1 of term 1 (no-op)',
  ]);
});

test('only the last three changes of each configuration remain', () => {
  const run = new Sketch([], { inputs: ['reconfigure'] });
  for (const term of [1, 2, 3, 4]) {
    const configuration = votersOf(1 + (term % 2));
    run.fire(1, { configuration, log: logOf([{ kind: 'config', term, configuration }]) });
  }
  expect(historyOf(run, MEMBERS).rows.map(({ event }) => event)).toEqual([1, 1, 2, 2, 3, 3]);
});

test('the offending message has one row', () => {
  const offence = { at: { kind: 'last-send', server: 1, to: 2, type: 'Ack' } };
  const sending = (match) =>
    new Sketch()
      .fire(1, { does: [send(2, 'Ack', { match }), send(3, 'Ack', { match: 1 }), send(2, 'Vote')] })
      .fire(3, { does: [send(2, 'Ack')] })
      .fire(1, { does: [send(2, 'Vote', { match: 1 })] });
  expect(lines(sending(0), { ...CUT, offence })).toEqual([
    '#0 n1 acknowledges up to entry 1 to n3',
    '#0 n1 sends Ack to n2',
    '#2 n1 acknowledges up to entry 1 to n2',
  ]);
  expect(lines(sending(1), { ...CUT, offence })).toEqual([
    '#0 n1 acknowledges up to entry 1 to n2',
    '#0 n1 acknowledges up to entry 1 to n3',
    '#2 n1 handles its main timer',
  ]);
});

test.each(['Append', 'Ack'])('the sender of the last message has a row: %s', (type) => {
  const run = new Sketch().fire(2, { does: [send(1, type)] }).deliver(2, 1);
  expect(lines(run, TERM)).toEqual([`#0 n2 sends ${type} to n1`, `#1 n1 receives ${type} from n2`]);
});

test('a step that continues after a write has the sender of the message that began it', () => {
  const run = new Sketch()
    .fire(2, { does: [send(1, 'Vote')] })
    .deliver(2, 1, { does: [{ type: 'saveBlob', token: 1 }] })
    .persist(1, 1, { term: 1 });
  expect(lines(run, TERM)).toEqual(['#0 n2 sends Vote to n1', '#2 n1 enters term 1']);
});

test("the decisive step has its changes outside the view, without Raft's own variables", () => {
  const state = (at) => ({
    currentTerm: at,
    log: [at],
    round: at,
    progress: [{ matchIndex: at, inflight: at }],
  });
  const run = new Sketch([{ state: state(0) }]).fire(1, { term: 1, state: state(1) });
  expect(lines(run, TERM)).toEqual([
    '#0 n1 enters term 1',
    '#0 n1 changes state.round: 0 -> 1; state.progress.0.inflight: 0 -> 1',
  ]);
});

test('states that disagree end the history with their first difference', () => {
  const applies = (state, content) => ({
    does: [{ type: 'storeApplied', index: 1, state, content }],
  });
  const run = new Sketch()
    .fire(2, applies('a', { x: 1, y: 1 }))
    .fire(1, applies('b', { x: 2, y: 2 }));
  const last = (agreed, state) =>
    selectRows(
      run.fail({
        property: 'Replica Agreement',
        code: 'other-state',
        facts: { index: 1, agreed, state },
      }).recording,
    ).rows.at(-1);
  expect(last('a', 'b')).toMatchObject({
    text: 'has another state in `x`: 2 at n1, and earlier 1 at n2',
    keys: [],
    isFirst: false,
  });
  for (const states of [
    ['a', 'unknown'],
    ['unknown', 'b'],
    ['a', 'a'],
  ])
    expect(last(...states).text).toBe('applies entry 1');
});

test.each([
  ['the log', { ...CUT, facts: { after: -1 } }, {}],
  ['the configuration', MEMBERS, {}],
  ['the match index for n2 and entry 1', MATCH, APPENDS],
  [
    'the match index for n2, entry 1 and the configuration',
    MATCH,
    { ...APPENDS, configuration: votersOf(1) },
  ],
])('a history is about %s', (subject, violation, outcome) => {
  expect(historyOf(new Sketch().fire(1, outcome), violation).subject).toBe(subject);
});

test('there is no history without an event or a subject', () => {
  expect(historyOf(new Sketch(), TERM)).toBeUndefined();
  for (const code of ['no-order', 'unknown'])
    expect(historyOf(new Sketch().fire(1), { property: 'Linearizability', code })).toBeUndefined();
});
