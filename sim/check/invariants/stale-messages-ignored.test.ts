import { expect, test } from '@jest/globals';
import { Cluster } from '../../../api/cluster/index.ts';
import { second } from '../../../test/recovery/peers.ts';
import { violationIn } from '../../../test/violation-in.ts';
import { redefine, replace } from '../../../tools/mutants/edits.ts';
import { replaySaved } from '../../../test/peers/saved.ts';

const CHECK = 'Stale Messages Ignored';

/** Runs `code` for each message of an older term, in place of the usual answer. */
function onStale(code) {
  return redefine('answerOutdated(server, from, message)', `const { state } = server; ${code}`);
}

/** n3 is in term 2 when it receives what n1 sent as the leader of term 1: an entry and a commit index. */
function afterLateAppend(peer) {
  return violationIn(() => {
    const cluster = new Cluster(peer);
    const late = cluster.hold(({ from, to }) => from === 1 && to === 3);
    cluster.elect(1);
    cluster.heartbeat(1);
    cluster.hold(({ from, to, kind }) => from === 2 && to === 3 && kind === 'Append');
    cluster.elect(2);
    expect(cluster.view(3)).toMatchObject({ term: 2, log: { lastIndex: 0 } });
    cluster.release(late);
    cluster.settle();
  });
}

test.each([
  ['log', "if (message.type === 'Append') mergeEntries(server, message);"],
  ['term', 'adoptTerm(server, state.term + 1);'],
])('a stale request must not change the %s', (changed, code) => {
  expect(afterLateAppend(second(onStale(code)))).toMatchObject({
    property: CHECK,
    facts: { server: 3, from: 1, term: 1, ownTerm: 2, changed },
  });
});

test('a stale request may be answered, and may make the server write', () => {
  expect(afterLateAppend(second())).toBeNull();
  expect(afterLateAppend(second(onStale('saveTermAndVote(server);')))).toBeNull();
});

test('a peer that keeps time may campaign on any input, and one that pauses may do anything', () => {
  const campaigns = second(
    onStale('if (server.config.id === 3 && state.term === 2) startElection(server);'),
  );
  expect(afterLateAppend(campaigns).facts.changed).toBe('term');
  expect(afterLateAppend({ ...campaigns, adapterTraits: { isBlocking: true } })).toBeNull();
  const writes = second(onStale("if (message.type === 'Append') mergeEntries(server, message);"));
  expect(afterLateAppend({ ...writes, adapterTraits: { isBlocking: true } }).facts.changed).toBe(
    'log',
  );
  expect(afterLateAppend({ ...writes, adapterTraits: { mayPause: () => true } })).toBeNull();
});

test('a handler that first awaits a write is still checked', () => {
  const peer = second(
    onStale("if (message.type === 'Append') { state.late = message; saveTermAndVote(server); }"),
    redefine(
      'onPersisted(server, token)',
      `original(server, token);
      if (server.state.late) mergeEntries(server, server.state.late);
      server.state.late = null;`,
    ),
  );
  const violation = violationIn(() => {
    const cluster = new Cluster(peer);
    const late = cluster.hold(({ from, to, kind }) => from === 1 && to === 3 && kind === 'Append');
    cluster.elect(1);
    cluster.hold(({ from, to, kind }) => from === 2 && to === 3 && kind === 'Append');
    cluster.elect(2);
    cluster.release(late);
    cluster.settle();
  });
  expect(violation).toMatchObject({ property: CHECK, facts: { changed: 'log' } });
});

test('a stale message may end a batch, whose other messages change the state', () => {
  const inner = second();
  const batching = {
    ...inner,
    step(config, state, input) {
      if (input.type !== 'message' || config.id !== 3 || state.term < 2)
        return inner.step(config, state, input);
      if (!state.queued) return { state: { ...state, queued: input }, effects: [] };
      const first = inner.step(config, { ...state, queued: null }, state.queued);
      const last = inner.step(config, first.state, input);
      return { state: last.state, effects: [...first.effects, ...last.effects] };
    },
  };
  const violation = violationIn(() => {
    const cluster = new Cluster(batching);
    cluster.elect(1);
    const late = cluster.hold(({ from, to }) => from === 1 && to === 3);
    cluster.heartbeat(1);
    cluster.elect(2);
    expect(cluster.view(3)).toMatchObject({ term: 2, log: { lastIndex: 1 } });
    cluster.release(late);
    expect(cluster.view(3).log.lastIndex).toBe(2);
  });
  expect(violation).toBeNull();
});

test("a deposed leader's snapshot must not be installed", () => {
  const obeys = replace(
    'if (message.term < state.term) {',
    "if (message.term < state.term && message.type !== 'Install') {",
  );
  expect(replaySaved(second(obeys), 'snapshot of a deposed leader').violation).toMatchObject({
    property: CHECK,
    facts: { message: { type: 'Install' }, changed: 'log' },
  });
});

test('the loser of an election must not depose its winner', () => {
  const stepsDown = redefine(
    'onVote(server, from, request)',
    'becomeFollower(server, 0); original(server, from, request);',
  );
  const afterLateRequest = (peer) =>
    violationIn(() => {
      const cluster = new Cluster(peer);
      const late = cluster.hold(({ from, to }) => from === 3 || to === 3);
      cluster.campaign(3);
      cluster.elect(1);
      cluster.release(late);
      cluster.settle();
    });
  expect(afterLateRequest(second(stepsDown))).toMatchObject({
    property: CHECK,
    code: 'deposed-by-loser',
    facts: { server: 1, from: 3, term: 1 },
  });
  expect(afterLateRequest(second())).toBeNull();
});

test('a vote of an earlier term must not elect a candidate', () => {
  const afterLateVote = (peer) =>
    violationIn(() => {
      const cluster = new Cluster(peer);
      cluster.hold(({ to }) => to === 1);
      cluster.campaign(1, 2);
      cluster.deliver(cluster.messages()[0]);
    });
  expect(afterLateVote(second(onStale('becomeLeader(server);')))).toMatchObject({
    property: CHECK,
    facts: { server: 1, term: 1, ownTerm: 2, changed: 'role' },
  });
  expect(afterLateVote(second())).toBeNull();
});

test('a report calls the check stricter than safety, unless a stale vote has made a leader', () => {
  const notesOf = (violation) => (violation.notes ?? []).map(({ code }) => code);
  expect(notesOf(afterLateAppend(second(onStale('adoptTerm(server, state.term + 1);'))))).toEqual([
    'stricter-than-safety',
  ]);
  const counts = second(onStale("if (state.role === 'candidate') becomeLeader(server);"));
  const violation = violationIn(() => {
    const cluster = new Cluster({ ...counts, withoutRules: ['Elected By Majority'] });
    const late = cluster.hold(({ to }) => to === 1);
    cluster.campaign(1, 2);
    cluster.release(late);
    cluster.settle();
  });
  expect([violation.property, violation.facts.changed, notesOf(violation)]).toEqual([
    CHECK,
    'role',
    [],
  ]);
});
