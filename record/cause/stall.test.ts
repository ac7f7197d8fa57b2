import { expect, test } from '@jest/globals';
import { logOf, matches, send, setTimer, Sketch, votersOf } from '../../test/reports/sketch.ts';
import { describeConfigurations, scopeOf, stallOf, timerFamily } from './stall.ts';

const LEADER = { role: 'leader', term: 2 };
const holding = (...terms) => ({ log: logOf(terms) });
const table = (run, facts = {}) =>
  stallOf(run.stall('', facts)).servers.map((row) => row.join('|'));

test.each([
  ['the leader of the highest term', [LEADER, { ...LEADER, term: 3 }, { term: 4 }], {}, [2, 1]],
  ['the named leader', [LEADER], { leader: 3 }, [3, 1]],
  ['the newest log without a leader', [holding(1, 1), holding(2), holding(1)], {}, [2, 3, 1]],
  [
    'a voter before a newer log',
    [holding(1), { ...holding(2), configuration: votersOf(1, 3) }],
    {},
    [1, 3, 2],
  ],
  ['only the quorum', [LEADER], { quorum: [2, 3] }, [2, 3]],
  [
    'the lowest match index',
    [{ ...LEADER, progress: matches(3, 2, 1) }, {}, holding(1)],
    {},
    [1, 3],
  ],
  ['the shortest log', [LEADER, holding(1, 1), { ...holding(1), commitIndex: 1 }], {}, [1, 3]],
  ['the lowest commit index', [LEADER, { commitIndex: 2 }, { commitIndex: 1 }], {}, [1, 3]],
  ['only members', [{ ...LEADER, configuration: votersOf(1, 3) }], {}, [1, 3]],
  ['a single member', [{ ...LEADER, configuration: votersOf(1) }], {}, [1]],
  ['the named follower', [LEADER], { server: 1, follower: 3 }, [1, 3]],
  ['the server that is behind', [LEADER], { behind: [3] }, [1, 3]],
])('a stall concerns %s', (_, views, facts, servers) => {
  const run = new Sketch(views, { inputs: ['reconfigure'] });
  expect(scopeOf(run.stall('', facts)).servers).toEqual(servers);
});

test('a server that is down is not concerned', () => {
  expect(scopeOf(new Sketch([LEADER]).crash(1).stall('')).servers).toEqual([2, 3]);
});

test('only a lab test prefers a partner that the leader still reaches', () => {
  const run = new Sketch([LEADER])
    .fire(2)
    .fire(1, { does: [send(3, 'Append')] })
    .deliver(1, 3, { does: [send(2, 'Vote')] })
    .deliver(3, 2);
  expect([0, 1].map((peer) => scopeOf(run.fail({ peer })).partner)).toEqual([3, 2]);
  expect(stallOf(run.fail({ peer: 0, code: 'no-leader' })).awaited).toBeNull();
});

test.each([
  [[2], true],
  [[1, 2], false],
  [[], false],
  [undefined, false],
])('with %j behind, that only the partner is awaited is %s', (behind, expected) => {
  expect(scopeOf(new Sketch([LEADER]).stall('', { behind })).awaitsPartner).toBe(expected);
});

test.each([
  [{}, 1],
  [{ sinceUs: 4000 }, 4],
  [{ afterMs: 2 }, 6],
  [{ forMs: 3 }, 5],
  [{ forMs: 99 }, 1],
])('the wait of %j begins at event %i', (facts, since) => {
  const run = new Sketch()
    .fire(1)
    .heal()
    .repeat(8, (it) => it.fire(1));
  expect(scopeOf(run.stall('', facts)).since).toBe(since);
});

test.each([
  ['no-leader', {}, 'a lasting leader among n1, n2, n3'],
  ['deposed', {}, 'a lasting leader among n1, n2, n3'],
  ['not-transferred', { to: 3 }, 'the transfer of the leadership to n3'],
  ['lost', { operation: 'proposal' }, 'the completion of a proposal at n2'],
  ['lost', { operation: 'read', server: 3 }, 'the completion of a read at n3'],
  ['lost', { operation: 'membership change' }, 'the completion of a membership change at n2'],
  ['not-applied', { behind: [1, 3] }, 'the committed entries to be applied at n1, n3'],
  ['too-busy', {}, null],
])('%s with %j awaits %s', (code, facts, awaited) => {
  expect(stallOf(new Sketch([{}, LEADER]).stall(code, facts)).awaited).toBe(awaited);
});

test('the final states have the columns that some server shows', () => {
  const views = [
    {
      ...LEADER,
      votedFor: 1,
      log: logOf([2], 3),
      commitIndex: 3,
      lastApplied: 2,
      progress: matches(4, 1, 0),
    },
    { progress: matches(9, 9, 9) },
  ];
  const run = (peer?) =>
    new Sketch(views, peer).fire(1, { does: ['call 1', 'call 2', 'beat'].map(setTimer) }).crash(3);
  expect(table(run())).toEqual([
    'server|role|term|vote|last|durable|snapshot|commit|match|next|applied|timers',
    'n1|leader|2|n1|4/2|4|3|3|4||2|call, beat',
    'n2|follower|0||0/0|0||0|1|2|0|none',
    'n3|down||||||||||',
  ]);
  expect(table(run({ adapterTraits: { hidden: { 'next index': 'unknown' } } }))[0]).toEqual(
    'server|role|term|vote|last|durable|snapshot|commit|match|applied|timers',
  );
  for (const leader of [2, 3]) expect(table(run(), { leader })[0]).not.toContain('match');
});

test('a program with a hidden log has its own names as columns', () => {
  const state = { currentTerm: 2, votedFor: 1, log: [], commitIndex: 4, matchIndex: [4, 1, 0] };
  expect(table(new Sketch([{ ...LEADER, state }, { state }], { storage: 'hidden' }))).toEqual([
    'server|role|term|commitIndex|matchIndex|applied|timers',
    'n1|leader|2|4|4 1 0|0|none',
    'n2|follower|0|4||0|none',
    'n3|follower|0|||0|none',
  ]);
});

test.each([
  [votersOf(1, 2, 3), false],
  [votersOf(1, 2), true],
  [{ ...votersOf(1, 2, 3), outgoing: [1] }, true],
])('that %j needs a column of members is %s', (configuration, expected) => {
  expect(table(new Sketch([{ configuration }]))[0].endsWith('members')).toBe(expected);
});

test('the running servers are grouped by their configuration', () => {
  const run = new Sketch([{}, { configuration: votersOf(2) }], { inputs: ['reconfigure'] });
  expect(describeConfigurations(run.stall(''))).toEqual('n1, n3 use n1 n2 n3; n2 uses n2');
  expect(describeConfigurations(run.crash(1).crash(2).crash(3).stall(''))).toBeNull();
  expect(describeConfigurations(new Sketch().stall(''))).toBeNull();
});

test('numbered timers have one family', () => {
  expect(['call #12', 'n2 retry3', '17'].map(timerFamily)).toEqual(['call', 'n2 retry', 'unnamed']);
});
