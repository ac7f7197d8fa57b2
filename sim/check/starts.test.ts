/** A start is a step, in which a server may do anything that loses nothing. */
import { expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import { ASYNC_CLASS, hostEdited } from '../../host/class/testing.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { editedTemplate } from '../../test/edited-peers.ts';
import { restartTruth } from './invariants/durability.ts';
import { entry, FakeCluster, write } from './testing.ts';
import { replaySaved } from '../../test/peers/saved.ts';

const atStart = (code) => [
  'return { state, effects: [electionTimer(config)] };',
  `const server = { config, state, effects: [electionTimer(config)] }; ${code}; return server;`,
];

function soleVoter(start) {
  const peer = editedTemplate(atStart(start), [
    'state.commitIndex = index;',
    `state.commitIndex = index;
    const { term, votedFor } = state;
    effects.push({ type: 'saveHardState', token: ++state.lastWrite, term, votedFor, commitIndex: index });`,
  ]);
  return { ...peer, design: ['blocking-writes', 'stored-commit'] };
}

test('a sole voter may commit as it starts, although its blocking write hides that', () => {
  const leads = 'campaign(server); countVote(server, 1);';
  const commits = `commit(server, disk.commitIndex ?? 0); ${leads} recordMatch(server, 1, state.log.length)`;
  const name = 'sole voter restarts';
  expect(replaySaved(soleVoter(leads), name).violation?.code).toBe('forgot-commit');
  expect(replaySaved(soleVoter(commits), name).verdict).toBe('pass');
});

test('a leader that sends only durable entries may resume its term', () => {
  const peer = editedTemplate(atStart('if (disk.blobs?.won === state.term) becomeLeader(server)'), [
    "state.role = 'leader';",
    `state.role = 'leader';
    effects.push({ type: 'saveBlob', token: ++state.lastWrite, key: 'won', data: state.term });`,
  ]);
  expect(replaySaved({ ...peer, storage: 'log' }, 'leader restarts').verdict).toBe('pass');
});

test('a start may take its term from the log, if the peer has claims', () => {
  const peer = editedTemplate(
    atStart('const last = state.log.at(-1)?.term; if (last > state.term) stepDown(server, last)'),
    [
      'return { state: server.state, effects: server.effects };',
      `const [a, b] = server.effects.filter((it) => 'token' in it);
      if (a?.type !== 'saveHardState' || b?.type !== 'appendEntries') return server;
      const swapped = new Map([[a, { ...b, token: a.token }], [b, { ...a, token: b.token }]]);
      return { state: server.state, effects: server.effects.map((it) => swapped.get(it) ?? it) };`,
    ],
  );
  expect(replaySaved(peer, 'entries stored without their term').verdict).toBe('pass');
});

test('a later term must be stored before it is sent, which only claims show', () => {
  const peer = editedTemplate(atStart('if (state.term > 0) state.term += 2'));
  expect(replaySaved(peer, 'raised term is sent').violation?.code).toBe('unsaved-term');
  expect(
    replaySaved({ ...peer, claims: undefined }, 'term raised at a start').violation?.code,
  ).toBe('disk-holds-other-term-or-vote');
});

test.each([
  ['the winner', 3, 3, null],
  ['the winner, which it has not stored', 2, 3, 'disk-holds-other-term-or-vote'],
  ['another loser', 4, 4, 'forgot-vote'],
  ['nobody', 0, 0, 'forgot-vote'],
])('a server that voted for a loser restarts with a vote for %s', (_, stored, votedFor, code) => {
  const cluster = new FakeCluster(5, [restartTruth]);
  cluster.send(1, 2, { type: 'Vote', term: 1, vote: 2 });
  cluster.elect(3, 1);
  Object.assign(cluster.node(1).durable, { term: 1, votedFor: stored });
  cluster.restart(1, { votedFor });
  expect(cluster.checker.violation?.code ?? null).toBe(code);
});

test.each([
  ['leader', null],
  ['follower', 'disk-holds-other-range'],
])('a %s restarts with an entry beyond its disk', (role, code) => {
  const cluster = new FakeCluster(3, [restartTruth]);
  cluster.elect(1, 1, write(0, entry(1)));
  cluster.restart(1, { role, log: cluster.node(1).view.log });
  expect(cluster.checker.violation?.code ?? null).toBe(code);
});

ciTest(
  'a class that is the sole voter may commit and compact before its start has returned',
  async () => {
    const edit = ['this.restore(snapshot);\n    this.awaitLeader();', '$& await this.campaign();'];
    const peer = await hostEdited(temporaryFolder(), ASYNC_CLASS, [edit], { showsLog: true });
    const verdicts = [1, 2, 3, 4].map((seed) => run(peer, { seed, servers: 1 }).verdict);
    expect(verdicts).toEqual(Array(4).fill('pass'));
  },
);

test('a forgotten commit points at the stored index', () => {
  const cluster = new FakeCluster(3, [restartTruth]);
  cluster.elect(1, 1, write(0, entry(1), entry(1)));
  cluster.flush(1);
  cluster.node(1).durable.commitIndex = 2;
  cluster.restart(1);
  const { code, facts } = cluster.checker.violation;
  expect([code, restartTruth.breaches[code].offence(facts)]).toEqual([
    'forgot-commit',
    { index: 2 },
  ]);
});

test.each([
  [1, 'forgot-vote'],
  [2, null],
])(
  'the leader of term 2 may forget its own vote only if its log ends there: term %i',
  (lastTerm, code) => {
    const cluster = new FakeCluster(3, [restartTruth]);
    Object.assign(cluster, { peer: { adapterTraits: { showsOwnVote: true } } });
    cluster.elect(1, 2, write(0, entry(lastTerm)));
    cluster.flush(1);
    cluster.send(1, 2, { type: 'Append', term: 2 });
    cluster.node(1).durable.votedFor = 0;
    cluster.restart(1);
    expect(cluster.checker.violation?.code ?? null).toBe(code);
  },
);

test('a server that starts as the leader must load all its entries', () => {
  const cluster = new FakeCluster(3, [restartTruth]);
  const { log } = cluster.node(1).view;
  cluster.elect(1, 1, write(0, entry(1)));
  cluster.flush(1);
  cluster.restart(1, { role: 'leader', log });
  expect(cluster.checker.violation?.code).toBe('disk-holds-other-range');
});
