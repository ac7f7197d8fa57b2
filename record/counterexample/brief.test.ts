import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { silently } from '../../sim/peer/printing.ts';
import { printBrief } from './brief.ts';
import { buildCounterexample } from './counterexample.ts';
import { printReport } from './report.ts';
import { crash, decided, deliver, persist, restart, timeout } from './testing.ts';

test('a report says what its sentences omit, and that a run has not become shorter', () => {
  const decisions = [
    timeout(1),
    persist(1),
    timeout(1),
    crash(1),
    restart(1),
    deliver('RequestVote', 1, 2),
  ];
  expect(printReport(buildCounterexample(raft, decided(decisions, 1)), 6)).toEqual([
    'Could not shrink the run of 6 events on 3 servers:',
    '  #0  n1 election timer fires: becomes candidate in term 1',
    '  #1  n1 write w1 is durable',
    '  #2  n1 election timer fires: becomes candidate again in term 2',
    '  #3  n1 CRASHES (during a write)',
    '  #4  n1 STARTS from its disk: follower t1 vote n1',
    '  #5  n2 receives RequestVote t1 last 0/0 from n1: enters term 1; votes for n1 (caused by #1)',
  ]);
});

test('a duplicate is marked, and a crash between writes is not', () => {
  const vote = deliver('RequestVote', 1, 2);
  const { brief } = buildCounterexample(
    raft,
    decided([timeout(1), vote, { ...vote, again: true }, crash(2)]),
  );
  expect(printBrief(brief, { kept: 'all' }, 70)).toEqual([
    '  #0  n1 election timer fires: becomes candidate in term 1',
    '  #2  n2 receives RequestVote from n1: enters term 1; votes for n1',
    '  #4  n2 receives RequestVote t1 last 0/0 from n1 (a duplicate)',
    '  #5  n2 CRASHES',
  ]);
});

test('the events that have overtaken a failing write are never routine', () => {
  const step = (config, state, input) => {
    if (input.type === 'persisted' && config.id === 2) throw new Error('too late');
    return raft.step(config, state, input);
  };
  const decisions = [timeout(1), persist(1), deliver('RequestVote', 1, 2), timeout(2), persist(2)];
  const { brief } = buildCounterexample({ ...raft, step }, decided(decisions, 1));
  const listed = brief.events.filter(({ routine }) => routine === undefined);
  expect(listed.map(({ event }) => event)).toEqual([2, 3, 4]);
});

test('the last thirty printed lines are kept, and at most ten of one event', () => {
  const step = (config, state, input) => {
    for (let line = 1; input.type === 'timer' && line <= 12; line++) console.log(line);
    return raft.step(config, state, input);
  };
  const { brief } = silently(() =>
    buildCounterexample({ ...raft, step }, decided([1, 2, 3, 1].map((node) => timeout(node)))),
  );
  expect(brief.events.map(({ printed }) => [printed.length, printed[0]])).toEqual([
    [0, undefined],
    [10, 'n2 logs: 3'],
    [10, 'n3 logs: 3'],
    [10, 'n1 logs: 3'],
  ]);
  expect(brief.omitted).toBe(18);
});

test('steps are shown with or without the printed lines', () => {
  const events = [
    { event: 9, sentences: ['a long sentence', 'a short one'], isMajor: true, printed: [] },
    { event: 10, sentences: ['a minor event'], isMajor: false, printed: ['hello'] },
  ];
  const print = (shows, columns, omitted = 2) => printBrief({ events, omitted }, shows, columns);
  expect(print({ kept: 'all' }, 21)).toEqual(['  #9  a long sentence']);
  expect(print({ kept: 'all' }, 20)).toEqual(['  #9  a short one']);
  expect(print({ kept: 'all', prints: true }, 40)).toEqual([
    '   #9  a long sentence',
    '  #10  a minor event',
    '       > hello',
    '  The peer printed 2 more lines, which',
    "         'replay' shows.",
  ]);
  expect(print({ kept: 'all', prints: true }, 40, 0)).toEqual([
    '   #9  a long sentence',
    '  #10  a minor event',
    '       > hello',
  ]);
});

test('a routine exchange is folded, unlike a crash, a late message and an event that the report names', () => {
  const elect = [timeout(1), deliver('RequestVote', 1, 2), deliver('RequestVoteReply', 2, 1)];
  const rest = [crash(2), timeout(3), timeout(3), deliver('RequestVote', 1, 3)];
  const { brief } = buildCounterexample(raft, decided([...elect, ...rest]));
  const print = (...kept) => printBrief(brief, { kept: new Set(kept) }, 100).map((it) => it.trim());
  expect(print()).toEqual([
    '#0  to #4 are routine: n1 becomes leader of term 1',
    expect.stringContaining('n2 CRASHES'),
    expect.stringContaining('candidate in term 1'),
    expect.stringContaining('again in term 2'),
    expect.stringContaining('n3 receives RequestVote t1'),
  ]);
  expect(
    print(2)
      .slice(0, 3)
      .map((line) => line.slice(0, 6)),
  ).toEqual(['#0  n1', '#2  n2', '#4  n1']);
});

test.each([
  [60, true, 60],
  [61, true, 21],
  [22, false, 21],
])('of %i rows, where it is %s that the run has shrunk, %i remain', (length, hasShrunk, rows) => {
  const events = Array.from({ length }, (_, event) => ({
    event,
    sentences: ['acts'],
    isMajor: true,
  }));
  const lines = printBrief({ events }, { kept: new Set(), hasShrunk }, 100);
  expect(lines).toHaveLength(rows);
  expect(lines[7]).toBe(
    rows === length ? '   #7  acts' : `   #7  to #${length - 14} are listed by --verbose`,
  );
});
