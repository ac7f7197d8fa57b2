import { describe, expect, test } from '@jest/globals';
import {
  linesOf,
  logOf,
  matches,
  send,
  setTimer,
  Sketch,
  votersOf,
} from '../../test/reports/sketch.ts';
import { stallOf } from '../cause/stall.ts';
import { stallRows } from './stall-rows.ts';

const LEADER = { role: 'leader', term: 1, progress: matches(0, 0, 0) };
const READ = { type: 'read', id: 'r' };
const WRITE = { type: 'saveHardState', token: 1 };
const REFUSAL = { type: 'requestDropped', id: 'r' };
const cancel = (timer) => ({ type: 'cancelTimer', timer });

/** Events 0 and 1 arm a timer at n1 and n2, so that neither gets a row for having none. */
function armed(views = [LEADER], peer = {}) {
  const outcome = { does: [setTimer('far')] };
  return new Sketch(views, peer).fire(1, outcome, 'first').fire(2, outcome, 'first');
}

const rowsOf = (run, facts = {}, code = 'not-read') =>
  stallRows(run.stall(code, { follower: 2, ...facts }));
const lines = (...args) => linesOf(rowsOf(...args));
/** Prints each row with its kind, and with what a trace needs to find its line. */
const details = (...args) =>
  rowsOf(...args).map(
    ({ kind, text, keys, action, fields, variable }) =>
      `${kind}: ${text} [${[keys.join(), action, fields?.[0].name, variable].filter(Boolean).join('; ')}]`,
  );

describe('a step of a round', () => {
  const changed = { term: 2, log: logOf([1], 1), commitIndex: 1, progress: matches(2, 1, 1) };

  test('has its changes, and then its messages', () => {
    expect(
      details(
        armed().ask(1, READ, {
          ...changed,
          configuration: votersOf(1, 2),
          does: [REFUSAL, send(2, 'Append')],
        }),
      ),
    ).toEqual([
      'change: receives a request: read: term 1 -> 2 [term=2; term; term]',
      'change: last index 0 -> 2 [last index=2; log; last index]',
      'change: snapshot 0 -> 1 [snapshot=1; write; snapshot]',
      'change: commit 0 -> 1 [commit=1; commitIndex; commit]',
      'change: configuration none -> n1 n2 [configuration=n1 n2; handle; configuration]',
      'change: match[n1] 0 -> 2 [match 1=2; progress; match 1]',
      'change: match[n2] 0 -> 1 [match 2=1; progress; match 2]',
      'change: next[n2] 1 -> 2 [next 2=2; progress; next 2]',
      'send: sends Append to n2 [send 2 Append; send]',
    ]);
  });

  test('omits the term and the progress that a new role implies', () => {
    const run = armed().ask(1, READ, { role: 'candidate', term: 2, progress: null });
    expect(details(run)).toEqual([
      'change: receives a request: read: becomes candidate in term 2 [role=candidate; role; role]',
      'input: sends nothing [end; handle]',
      'change: sets no timer []',
    ]);
  });

  test('says that it sends nothing if its write releases no message', () => {
    const candidate = { role: 'candidate', term: 2, progress: null, does: [WRITE] };
    const written = (does) => lines(armed().ask(1, READ, candidate).persist(1, 1, { does }));
    expect(written([])).toContain('#2 n1 sends nothing');
    expect(written([send(2, 'Vote')])).not.toContain('#2 n1 sends nothing');
  });

  test('omits a next index that the adapter has made up', () => {
    const run = armed([LEADER], { adapterTraits: { hidden: { 'next index': 'unknown' } } });
    expect(lines(run.ask(1, READ, { progress: matches(0) }))).toEqual([
      '#2 n1 receives a request: read: match[n2] 0 -> none',
      '#2 n1 sends nothing',
    ]);
  });

  test("has a program's own variables, in its own numbering", () => {
    const state = (at) => ({
      currentTerm: at,
      votedFor: 1,
      commitIndex: at,
      log: Array.from({ length: at }, () => ({ term: 1 })),
      nextIndex: [at, at + 1, at + 2],
    });
    const run = armed([{ ...LEADER, state: state(1) }], {
      storage: 'hidden',
      firstServerNumber: 0,
    });
    expect(details(run.ask(1, READ, { state: state(2) }))).toEqual([
      'change: receives a request: read: commitIndex 1 -> 2 [commitIndex=2; commitIndex; commitIndex]',
      'change: log length 1 -> length 2 [log=length 2; log; log]',
      'change: nextIndex[1] 2 -> 3 [nextIndex[1]=3; progress; nextIndex[1]]',
      'input: sends nothing [end; handle]',
    ]);
    expect(lines(run, {}, 'not-applied')).toEqual([
      '#2 n1 receives a request: read: nextIndex[1] 2 -> 3',
    ]);
  });

  test.each([
    ['proposalAccepted', 'accepts'],
    ['proposalForwarded', 'forwards'],
    ['readReady', 'allows the read'],
    ['requestDropped', 'refuses'],
    ['callReturned', 'returns from'],
  ])('words its first answer %s as "%s"', (type, verb) => {
    const key = `${type.startsWith('proposal') ? type : 'answer'} q`;
    expect(
      rowsOf(
        armed().ask(1, READ, {
          does: [WRITE, { type, id: 'q', outcome: 'acknowledged' }, REFUSAL],
        }),
      ),
    ).toMatchObject([
      { kind: 'send', action: 'answer', keys: [key], text: expect.stringContaining(`: ${verb} q`) },
    ]);
  });

  test('has one message of each kind, with all its receivers and without long lists', () => {
    const text = `[1, 2] [${'entry '.repeat(5)}]`;
    const does = [
      send(3, 'Other'),
      send(3, 'Append', { text }),
      send(2, 'Append', { text }),
      send(2, 'Append'),
      send(2, 'Vote', {}, 1),
      REFUSAL,
    ];
    expect(lines(armed().ask(1, READ, { does }))).toEqual([
      '#2 n1 receives a request: read: sends Append [1, 2] [...] to n3, n2',
      '#2 n1 queues Vote to n2',
      '#2 n1 refuses r',
    ]);
    expect(lines(armed().ask(1, READ, { does: does.slice(0, 2) }))).toEqual([
      '#2 n1 receives a request: read: sends Other to n3',
    ]);
  });

  test('says that it sends nothing, unless a change continues after a write', () => {
    const run = armed()
      .fire(2, { does: [send(3, 'Ack', {}, 1)] })
      .ask(1, READ, { does: [send(2, 'Append')] })
      .deliver(1, 2, { term: 1, does: [WRITE] })
      .persist(2, 1);
    expect(lines(run)).toEqual([
      '#3 n1 receives a request: read: sends Append to n2',
      '#4 n2 receives Append from n1: term 0 -> 1',
      '#5 n2 write w1 is durable: sends nothing new',
    ]);
    expect(
      lines(
        armed()
          .ask(1, READ, { does: [send(2, 'Append')] })
          .deliver(1, 2, { does: [REFUSAL, WRITE] })
          .persist(2, 1),
      ),
    ).toEqual([
      '#2 n1 receives a request: read: sends Append to n2',
      '#3 n2 receives Append from n1: refuses r',
      '#3 n2 sends nothing',
      '#4 n2 write w1 is durable: sends nothing',
    ]);
  });
});

describe('the other changes', () => {
  const lagging = () =>
    armed([])
      .fire(1, { ...LEADER, log: logOf([1, 1, 1]) }, 'a')
      .fire(2, { log: logOf([1]) }, 'b')
      .fire(1, { progress: matches(0, 1, 0) }, 'c')
      .fire(1, { progress: matches(3, 1, 0) }, 'd')
      .fire(1, { commitIndex: 2 }, 'e')
      .fire(2, { commitIndex: 1 }, 'f')
      .fire(1, { configuration: votersOf(1, 2) }, 'g');
  const events = (...args) => [...new Set(rowsOf(...args).map(({ event }) => event))];

  test('are the last ones of what lags', () => {
    expect(lines(lagging())).toEqual([
      '#2 n1 a timer fires: becomes leader of term 1',
      '#2 n1 last index 0 -> 3',
      '#2 n1 sends nothing',
      '#2 n1 sets no timer',
      '#3 n2 b timer fires: last index 0 -> 1',
      '#4 n1 c timer fires: next[n2] 1 -> 2',
      '#6 n1 e timer fires: commit 0 -> 2',
      '#8 n1 g timer fires: configuration none -> n1 n2',
    ]);
  });

  test('depend on what is awaited', () => {
    expect(events(lagging(), { behind: [2] })).toEqual([2, 3, 4, 8]);
    expect(events(lagging(), {}, 'no-leader')).toEqual([2, 6, 8]);
  });

  test('omit what a round shows, a snapshot, and an earlier life', () => {
    expect(events(lagging().ask(1, READ, { commitIndex: 3, does: [send(2, 'Append')] }))).toEqual([
      2, 3, 4, 8, 9,
    ]);
    expect(events(lagging().fire(2, { log: logOf([1, 1], 1) }))).toEqual([2, 4, 6, 7, 8]);
    expect(
      events(
        lagging()
          .crash(2)
          .restart(2, { does: [setTimer('far')] }),
      ),
    ).toEqual([2, 4, 6, 8]);
  });

  test('of a leader that has stepped down have its election and the setting of the timer', () => {
    const falling = (timer) =>
      armed([])
        .fire(1, LEADER, 'a')
        .fire(1, { commitIndex: 1 }, 'b')
        .fire(1, { does: [setTimer(timer), setTimer('other')] }, 'c')
        .fire(1, { role: 'follower', does: [setTimer(timer)] }, timer);
    expect(details(falling('quorum'))).toEqual([
      'change: a timer fires: becomes leader of term 1 [role=leader; role; role]',
      'input: sends nothing [end; handle]',
      'change: sets no timer []',
      'change: b timer fires: commit 0 -> 1 [commit=1; commitIndex; commit]',
      'change: c timer fires: sets its quorum timer [setTimer quorum]',
      'change: quorum timer fires: becomes follower in term 1 [role=follower; role; role]',
      'input: sends nothing [end; handle]',
      'change: sets its quorum timer [setTimer quorum]',
    ]);
    expect(events(falling('tick'))).toEqual([2, 3, 5]);
  });
});

describe('timers', () => {
  test('a running server without any has the step that left it so', () => {
    expect(
      details(
        new Sketch([LEADER])
          .fire(1, { does: [setTimer('a'), cancel('a')] })
          .fire(2)
          .persist(2, 1),
      ),
    ).toEqual([
      'change: main timer fires: cancels its a timer [cancelTimer a]',
      'input: main timer fires: sets no timer [end; handle]',
    ]);
    const run = new Sketch().fire(2).crash(2).restart(2);
    expect(rowsOf(run)).toMatchObject([
      { event: -1, node: 1, text: 'starts: sets no timer', keys: ['input'] },
      { event: 2, node: 2, text: 'starts: sets no timer', keys: ['input'] },
    ]);
    expect(rowsOf(run.crash(2))).toHaveLength(1);
  });

  test('one that is reset three times in the second half of the wait, and never ends, has a row', () => {
    const reset = { does: [cancel('vote 1'), setTimer('vote 2')] };
    const resetting = (count) => armed().repeat(count, (run) => run.persist(1, 1, reset));
    expect(details(resetting(5).fire(1))).toEqual([
      'send: write w1 is durable: keeps resetting its vote timer [setTimer vote 2]',
    ]);
    expect(rowsOf(resetting(3))).toEqual([]);
    expect(rowsOf(resetting(9).fire(1, reset, 'vote 2'))).toEqual([]);
    expect(rowsOf(resetting(9).persist(1, 1, { does: [cancel('vote 1')] }))).toEqual([]);
  });
});

test('a leader without a partner has its own match index once', () => {
  const run = armed([{ ...LEADER, configuration: votersOf(1) }]).ask(1, READ, {
    progress: matches(1),
  });
  expect(lines(run, { follower: undefined })).toEqual([
    '#2 n1 receives a request: read: match[n1] 0 -> 1',
    '#2 n1 sends nothing',
  ]);
});

test('a leader that sends nothing in its round has its election, but no other change of what the round changes', () => {
  const run = armed([], { adapterTraits: {} })
    .fire(1, LEADER)
    .ask(1, READ, { commitIndex: 1 })
    .fire(1, { commitIndex: 2 });
  expect(lines(run)).toEqual([
    '#2 n1 main timer fires: becomes leader of term 1',
    '#2 n1 sends nothing',
    '#2 n1 sets no timer',
    '#3 n1 receives a request: read: commit 0 -> 1',
    '#3 n1 sends nothing',
  ]);
});

test('the last changes of a role have their messages and timers, and a pre-candidate has one name', () => {
  const run = armed([])
    .fire(1, { role: 'candidate', term: 1, does: [cancel('a'), setTimer('a'), send(2, 'Vote')] })
    .fire(1, { role: 'follower', preCandidate: true, does: [cancel('a')] });
  expect(lines(run, {}, 'no-leader')).toEqual([
    '#2 n1 main timer fires: becomes candidate in term 1',
    '#2 n1 sends Vote to n2',
    '#2 n1 sets its a timer',
    '#3 n1 main timer fires: becomes pre-candidate in term 1',
    '#3 n1 sends nothing',
    '#3 n1 cancels its a timer',
    '#3 n1 sets no timer',
  ]);
  expect(stallOf(run.stall('no-leader')).servers[1][1]).toBe('pre-candidate');
});
