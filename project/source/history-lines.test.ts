/** How the notes of a trace become the lines of a history. The tests state the notes, so nothing is traced. */
import { describe, expect, test } from '@jest/globals';
import { whyUntraced } from '../../record/untraced.ts';
import { logOf, send, setTimer, Sketch } from '../../test/reports/sketch.ts';
import { traceHistory } from './locate-history.ts';
import { SourceText } from './source-text.ts';

const file = 'raft.js';
const TERM = { property: 'Monotone Term', code: 'term-fell' };
const ENTRY = { property: 'Monotone Commit', code: 'commit-index-fell', facts: { from: 1 } };
const frame = (name, line = 1) => ({ file, line, function: name });
/** `names` has the functions of the stack, innermost first. */
const note = (key, names, more = {}) => ({
  key,
  stack: names
    .split(' ')
    .filter(Boolean)
    .map((name) => frame(name)),
  ...more,
});

/** `notes` has those of each event. */
function trace({ recording }, notes, cause?) {
  Object.assign(recording, { sources: (events) => events.map((event) => notes[event]) });
  return traceHistory(recording, cause, new SourceText(), undefined);
}

function lines(...args) {
  return trace(...args).history.rows.map(({ event, text, stack, isContext }) =>
    [`#${event} ${isContext ? `(${text})` : text}`, ...stack.map((each) => each.function)].join(
      ' < ',
    ),
  );
}

describe('the history of a fact', () => {
  const raised = (violation = TERM) => new Sketch().fire(1, { term: 1 }).fail(violation);

  test('follows the order of execution within an event, after its input', () => {
    const run = new Sketch([{ term: 1 }])
      .fire(2, { does: [send(1, 'Voted')] })
      .deliver(2, 1, { term: 2, votedFor: 1, role: 'leader' });
    const notes = [
      note('role=leader', 'elsewhere', { node: 2 }),
      note('role=leader', ''),
      note('role=leader', 'lead', { node: 1 }),
      note('vote=1', 'vote'),
      note('input', 'receive'),
    ];
    expect(
      lines(run.fail({ property: 'Vote Once', code: 'second-vote', facts: { term: 1 } }), {
        1: notes,
      }),
    ).toEqual([
      '#0 sends Voted to n1',
      '#1 receives Voted from n2 < receive',
      '#1 becomes leader of term 2 < lead',
      '#1 votes for itself in term 2 < vote',
      '#1 enters term 2',
    ]);
  });

  test.each([
    [undefined, 3],
    [4, 4],
    [8, 6],
  ])('with a handler in frame %s, each row has %i functions', (handlerFrames, count) => {
    const notes = [1, 2].map((term) => [
      note(`term=${term}`, 'a b c d e f g h', { handlerFrames }),
    ]);
    const { rows } = trace(
      new Sketch().fire(1, { term: 1 }).fire(1, { term: 2 }).fail(TERM),
      notes,
    ).history;
    expect(rows.map(({ stack }) => stack.length)).toEqual([count, count]);
  });

  test("a class's change of its log has the callers above its storage helpers", () => {
    const steps = new Sketch().fire(1, { log: logOf([1]) }).fail(ENTRY);
    expect(
      lines(steps, [[note('entry 1=1', 'put save persist onAppend', { action: 'log' })]]),
    ).toEqual(['#0 appends entry 1 of term 1 (no-op) < put < save < persist < onAppend']);
  });

  test('has a cause that did not change the fact, with its handler and the sender of its message', () => {
    const run = new Sketch()
      .fire(2, { does: [send(3, 'Ack')] })
      .deliver(2, 3)
      .fire(1, { term: 1 });
    expect(
      lines(run.fail(TERM), [[note('send 3 Ack', 'reply')], [note('input', 'onAck')]], {
        event: 1,
      }),
    ).toEqual([
      '#0 sends Ack to n3 < reply',
      '#1 receives Ack from n2 < onAck',
      '#2 enters term 1',
    ]);
  });

  test('counts as context only what precedes the last change and loses nothing', () => {
    const run = new Sketch()
      .fire(1, { log: logOf([1]) })
      .crash(1)
      .restart(1, { log: logOf([]) })
      .crash(1)
      .restart(1)
      .fire(1, { role: 'leader', log: logOf([2]) })
      .crash(1);
    expect(lines(run.fail(ENTRY), {})).toEqual([
      '#0 appends entry 1 of term 1 (no-op)',
      '#1 (crashes)',
      '#2 restarts without entry 1',
      '#3 (crashes)',
      '#4 (restarts without entry 1)',
      '#5 becomes leader of term 0',
      '#5 appends entry 1 of term 2 (no-op)',
      '#6 crashes',
    ]);
  });

  test('has the files that a recovery reads, and the context before the last fault of the disk', () => {
    const incident = (kind) => ({ does: [{ type: 'log', text: kind, incident: { kind } }] });
    const run = new Sketch([{ term: 1 }], { adapterTraits: { files: {} } })
      .fire(1, incident('failed'))
      .crash(1)
      .restart(1)
      .fire(1, incident('damaged'))
      .crash(1)
      .restart(1, incident('changed'));
    const notes = {
      5: [
        note('input', 'start'),
        note(undefined, 'load', { readFile: '/wal' }),
        note('incident changed', 'save'),
      ],
    };
    const steps = run.fail({ kind: 'contract' });
    expect(lines(steps, notes)).toEqual([
      '#0 failed',
      '#1 (is killed; its files keep unsynced data)',
      '#2 (restarts)',
      '#3 damaged',
      '#4 is killed; its files keep unsynced data',
      '#5 (reads wal) < load',
      '#5 (changed) < save',
      '#5 restarts < start',
    ]);
    expect(trace(steps, notes).history.isTraced).toBe(false);
  });

  test('is traced only if a handler is known and a row names a function', () => {
    const steps = new Sketch().fire(1, { term: 1 }).fire(1, { term: 2 }).fail(TERM);
    const isTraced = (...notes) => trace(steps, [notes]).history.isTraced;
    expect(isTraced(note('input', ''), { key: 'term=1', stack: [frame('raise'), frame()] })).toBe(
      true,
    );
    expect(isTraced(note('term=1', 'raise'))).toBe(false);
    expect(isTraced(note('input', 'receive'), { key: 'term=1', stack: [frame()] })).toBe(false);
  });

  test('keeps its rows if the trace fails', () => {
    const run = raised();
    expect(trace(run, null).history).toEqual({
      subject: 'the term',
      rows: [{ event: 0, node: 1, text: 'enters term 1', stack: [], isContext: false }],
      isTraced: false,
    });
    expect(whyUntraced(run.recording)).toContain('tracing threw');
  });

  test('traces only the latest hundred events that can have a line', () => {
    const run = new Sketch();
    const terms = Array.from({ length: 101 }, (_, at) => at + 1);
    for (const term of terms) run.fire(1, { term });
    const notes = terms.map((term) => [note(`term=${term}`, 'raise')]);
    const failed = run.crash(1).fail(TERM);
    expect(lines(failed, notes).slice(0, 2)).toEqual([
      '#0 enters term 1',
      '#1 enters term 2 < raise',
    ]);
    expect(whyUntraced(failed.recording)).toContain('only the last 100 events');
  });

  const plain = (more = {}) => ({ action: 'term', stack: [frame('raise')], ...more });
  const elsewhere = { stack: [frame('other', 2)] };

  test.each([
    ['one line has acted twice', [plain(), plain({ text: 'sets the term' })], true],
    [
      'the other lines did something else',
      [
        plain(),
        ...[{ action: 'log' }, { to: 2 }, { key: 'term=5' }].map((it) =>
          plain({ ...elsewhere, ...it }),
        ),
      ],
      true,
    ],
    ['two lines have acted', [plain(), plain(elsewhere)], false],
    ['an unknown line has acted too', [plain(), plain({ stack: [] })], false],
  ])('of a program without keys has a line only if it is certain: %s', (_, notes, isCertain) => {
    expect(lines(raised(), [notes])).toEqual([`#0 enters term 1${isCertain ? ' < raise' : ''}`]);
  });

  test("moves a class's change to the earlier step that made it, within one life", () => {
    const late = (canGlance) => {
      const run = new Sketch([{ votedFor: 2 }], { adapterTraits: { canGlance } })
        .fire(1, { role: 'leader' })
        .persist(1, 1, { term: 1, role: 'follower' })
        .crash(1)
        .restart(1)
        .fire(1, { term: 2, votedFor: 3 })
        .fire(1);
      const steps = run.fail(TERM);
      // A run that cannot be repeated gives its own notes.
      Object.assign(steps.recording, { travel: null });
      return lines(steps, {
        0: ['term=1', 'vote=2', 'term=2'].map((key) => note(key, 'early')),
        3: [note('input', 'start'), note('vote=3', 'early')],
        4: [plain()],
      });
    };
    expect(late(true)).toEqual([
      '#0 enters term 1 < early',
      '#0 becomes leader of term 0',
      '#1 has a vote for n2 in term 1',
      '#1 stops leading term 0',
      '#2 (crashes)',
      '#3 votes for n3 in term 2 < early',
      '#3 (restarts in term 1) < start',
      '#4 enters term 2',
      '#5 handles its main timer',
    ]);
    expect(late(false).join()).not.toContain('early');
  });

  test.each([
    [{ actions: ['term', 'log'] }, 'third'],
    [{ actions: ['log'] }, 'first'],
    [{ actions: ['handle'] }, 'first'],
    [{ actions: ['send'] }, 'first'],
    [{ actions: ['send'], to: 3 }, 'second'],
    [{ actions: ['send'], to: 1 }, 'third'],
    [{ actions: ['send'], request: 'b' }, 'second'],
    [{ actions: ['send'], request: 'c' }, 'third'],
  ])('the cause %j is the %s such action', (focus, name) => {
    const notes = [
      note('key', 'first', { to: 2, request: 'a' }),
      note(undefined, 'second', { to: 3, request: 'b', effect: {} }),
      note('key', 'third'),
      note('key', ''),
      note(undefined, 'guess'),
      note('key', 'other', { action: 'role' }),
    ].map((each) => ({ action: focus.actions[0], ...each }));
    const steps = new Sketch().fire(2).fire(1, { term: 1 }).fail(TERM);
    expect(trace(steps, [notes], { event: 0, focus }).cause.stack).toEqual([frame(name)]);
  });
});

describe('the history of a stall', () => {
  const READ = { type: 'read', id: 'r' };
  const led = () => new Sketch([{ role: 'leader' }]).fire(2, { does: [setTimer('far')] });
  const asks = { does: [send(2, 'Append'), setTimer('far')] };
  const replies = { does: [send(1, 'Ack')] };
  const after = (name) => ({ condition: { ...frame(name), returned: 'true' } });
  const ending = (more = {}) => note('end', 'handle', more);
  const NOTES = {
    1: [
      note('commit=1', 'a b c d', after('unshown')),
      note('send 2 Append', 'a b c d', after('leads')),
      ending(),
    ],
    2: [note('send 1 Ack', 'reply step', { handlerFrames: 1, ...after('leads') }), ending()],
    3: [ending(after('isStale'))],
  };

  test('has the function in which the exchange ends, and each test once', () => {
    expect(
      lines(led().ask(1, READ, asks).deliver(1, 2, replies).deliver(2, 1).stall('not-read'), NOTES),
    ).toEqual([
      '#1 receives a request: read: sends Append to n2 < a < b < c < d',
      '#1 (after leads returned true) < leads',
      '#2 receives Append from n1: sends Ack to n1 < reply',
      '#3 receives Ack from n2: sends nothing < handle',
      '#3 (after isStale returned true) < isStale',
    ]);
  });

  test('has the callers that the rows of a step share only once', () => {
    expect(
      lines(
        led()
          .ask(1, READ, { ...asks, commitIndex: 1 })
          .deliver(1, 2, replies)
          .stall('not-read'),
        NOTES,
      ),
    ).toEqual([
      '#1 receives a request: read: commit 0 -> 1 < a < b < c < d',
      '#1 sends Append to n2 < a',
      '#1 (after leads returned true) < leads',
      '#2 receives Append from n1: sends Ack to n1 < reply',
    ]);
  });

  test('has no test for a timer', () => {
    const run = led().repeat(3, (it) =>
      it.fire(1, { does: [send(2, 'Append'), setTimer('main')] }).deliver(1, 2),
    );
    expect(lines(run.stall(''), NOTES)).toEqual([
      '#1 main timer fires: sends Append to n2 < a < b < c < d',
      '#2 receives Append from n1: sends nothing < handle',
    ]);
  });
});
