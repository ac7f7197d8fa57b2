/** A diagnosis says only what the run shows. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import type { AnyInput, Peer } from '../../contract/peer.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { contractViolation } from '../../sim/check/contract.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { violationIn } from '../../test/violation-in.ts';
import { buildCounterexample } from '../counterexample/counterexample.ts';
import { printCounterexample } from '../counterexample/print.ts';
import { decided, deliver, timeout, TWO_VOTES } from '../counterexample/testing.ts';
import { sentenceOf } from '../format/events.ts';
import { formatEntries, formatState } from '../format/format.ts';
import { Recording } from '../recording.ts';
import { drawn } from '../testing.ts';
import { conflictOf } from './conflict.ts';
import { carriesVote, findDeviation } from './deviations.ts';
import { findOwnIrregularities } from './own-state.ts';
import { continuationOf } from './rounds.ts';
import { snapshotIndexOf, Steps } from './steps.ts';
import { halfQuorum } from '../../scenarios/bugs/testing/lab-bugs.ts';

const { peer } = scenarioNamed('bug-double-vote')!;
const raft = scenarioNamed('calm')!.peer;

test('a disabled check gives no cause', () => {
  const schedule = decided([
    timeout(1),
    timeout(2),
    ...[1, 2].flatMap((id) => [deliver('RequestVote', id, 3), deliver('RequestVoteReply', 3, id)]),
  ]);
  const conflict = (without: readonly string[]) =>
    conflictOf(new Recording(peer, { ...schedule, config: { ...schedule.config, without } }))!;
  expect(conflict([]).misstep).toMatchObject({ node: 3, rule: 'Raft §5.2' });
  expect(conflict(['Vote Once'])).toMatchObject({ misstep: null });
});

test('a majority is not counted from votes that the adapter cannot read', () => {
  // n1 takes office with one vote of another server, of five.
  const decisions = [timeout(1), deliver('RequestVote', 1, 2), deliver('RequestVoteReply', 2, 1)];
  const schedule = decided(decisions);
  const config = { ...schedule.config, peers: 5, checks: 'end-to-end' } as const;
  const kinds = (given: Peer) => {
    const steps = new Steps(new Recording(given, { ...schedule, config }));
    return steps.all.flatMap((step) => findDeviation(steps, step)?.kind ?? []);
  };
  expect(kinds(halfQuorum)).toEqual(['led-without-majority']);
  expect(kinds({ ...halfQuorum, adapterTraits: { hidden: { votes: 'unreadable' } } })).toEqual([]);
});

test('a leader that keeps its office in a later term is not said to have voted for itself', () => {
  const decisions = [timeout(1), deliver('RequestVote', 1, 2), deliver('RequestVoteReply', 2, 1)];
  const steps = new Steps(new Recording(raft, decided(decisions)));
  const { after, ...step } = steps.all.findLast((it) => it.after.role === 'leader');
  const adopting = { ...step, before: after, after: { ...after, term: 2, votedFor: 0 } };
  expect(findDeviation(steps, adopting).text).toBe(
    'n1 went on leading in term 2, in which it had not received the votes of a majority of n1 n2 n3',
  );
});

test('a leader is not blamed for trusting a reply whose claims are unknown', () => {
  // n2 acknowledges entries, and then restarts without them.
  const causeWith = (claimsOfReply) => {
    const forgetful = {
      ...raft,
      step(...args) {
        const { state, effects } = raft.step(...args);
        const isFollower = raft.view(state).role === 'follower';
        const emptied = (it) => (it.type === 'appendEntries' ? { ...it, entries: [] } : it);
        return { state, effects: isFollower ? effects.map(emptied) : effects };
      },
      claims: (message, ...rest) =>
        message.type === 'AppendEntriesReply' ? claimsOfReply : raft.claims(message, ...rest),
    };
    const cluster = new Cluster(forgetful, { without: ['Log As Written'] });
    const violation = violationIn(() => {
      cluster.isolate(3);
      cluster.hold(({ meaning }) => meaning === 'append reply');
      cluster.elect(1);
      cluster.crash(2);
      cluster.restart(2);
      cluster.release();
    });
    expect(violation.property).toBe('Match Truth');
    const steps = new Steps(new Recording(forgetful, cluster.schedule()));
    return findDeviation(steps, steps.of(1).at(-1));
  };
  expect(causeWith({ term: 1 })).toMatchObject({ node: 1 });
  expect(causeWith(null)).toBeNull();
});

/** Marks its views as those of an adapter that cannot read the log. */
function opaque(given: Peer): Peer {
  return { ...given, view: (state) => ({ ...given.view(state), finding: null }) };
}

interface Pausing {
  readonly own: unknown;
  readonly held: AnyInput | null;
}

function textOf(given: Peer, decisions: readonly Decision[]): string {
  const lines = printCounterexample(buildCounterexample(given, decided(decisions)));
  return lines.join(' ').replaceAll(/\s+/g, ' ');
}

test('a handler that pauses gives no cause with its old vote, and is known to answer', () => {
  // It enters a term when a request arrives, and answers the request when its timer fires.
  const pausing = opaque({
    ...peer,
    init: (config, durable) => {
      const { state, effects } = peer.init(config, durable);
      return { state: { own: state, held: null }, effects };
    },
    step(config, { own, held }: Pausing, input) {
      if (input.type === 'message' && input.from === 1)
        return { state: { own, held: input }, effects: [] };
      const { state, effects } = peer.step(config, own, held ?? input);
      return { state: { own: state, held: null }, effects };
    },
    view: ({ own, held }: Pausing) => ({ ...peer.view(own), ...(held !== null && { term: 2 }) }),
  });
  const asks = { ...deliver('RequestVote', 1, 3), nth: 2 };
  const first = [timeout(2), deliver('RequestVote', 2, 3)];
  const schedule = decided([...first, timeout(1), timeout(1), asks, timeout(3)]);
  const config = { ...schedule.config, checks: 'end-to-end' } as const;
  const steps = new Steps(new Recording(pausing, { ...schedule, config }));
  expect(steps.of(3).map(carriesVote)).toContain('carried its vote for n2 from term 1 into term 2');
  expect(steps.finalView(3)).toMatchObject({ term: 2, votedFor: 1 });
  expect(steps.all.flatMap((step) => findDeviation(steps, step) ?? [])).toEqual([]);
  const paused = steps.of(3).findLast(({ arrived }) => arrived !== null)!;
  expect(steps.sentBy(continuationOf(steps, paused).number)).toMatchObject([
    { to: 1, kind: 'RequestVoteReply' },
  ]);
});

test('a hidden log has suspects where a follower drops what it acknowledges', () => {
  // Its own fields say that n2 never holds an entry.
  const dropping: Peer = {
    ...raft,
    view(state) {
      const view = raft.view(state);
      const { role, term, votedFor, commitIndex, log, progress } = view;
      const length = role === 'leader' ? log.lastIndex : 0;
      const matchIndex = [0, 1, 2, 3].map((id) => progress?.[id]?.matchIndex ?? 0);
      const entries = Array.from({ length }, () => ({ term }));
      const own = { role, term, votedFor, commitIndex, log: entries, matchIndex };
      return { ...view, finding: null, state: own };
    },
  };
  const schedule = decided([
    timeout(1),
    ...['RequestVote', 'AppendEntries'].flatMap((kind) => [
      deliver(kind, 1, 2),
      deliver(`${kind}Reply`, 2, 1),
    ]),
  ]);
  const steps = new Steps(new Recording(dropping, schedule));
  expect(findOwnIrregularities(steps, steps.all).map(({ text }) => text)).toEqual(
    expect.arrayContaining([
      'n1 committed entry 1, which only n1 held',
      'n2 wrote to its disk and answered n1, but did not hold entry 1 afterwards',
    ]),
  );
});

test('a report on a hidden log prints no term for a server that is down, and no end of its log', () => {
  const crash = { do: 'crash', node: 3, writes: 0, torn: null } as const;
  expect(textOf(opaque(raft), [crash])).toContain('| down - ');
  expect(textOf(raft, [crash])).toContain('| down t0 ');
  const view = new Recording(opaque(raft), decided([timeout(1)])).viewAt(2, 1)!;
  expect(formatState(view, view.log)).toMatch(/ applied 0$/);
  const read = { ...view, log: { ...view.log, snapshotIndex: 2, lastIndex: 3, lastTerm: 1 } };
  expect(formatState(read, view.log)).toMatch(/ last 3\/1$/);
  expect([read, { ...read, finding: undefined }].map(snapshotIndexOf)).toEqual([0, 2]);
});

test.each([
  ['panic: boom', 'n2 stopped with panic: boom', 'does not panic'],
  ['deadlock: Start does not return', 'n2 is in a deadlock: Start', 'does not deadlock'],
  ['applyCh: expected index 2', 'n2 sent a wrong message on applyCh: expected', 'in log order'],
  ['Error: panic: boom', 'n2 threw Error: panic: boom (timer)', 'does not throw'],
])('"%s" is called a throw only if it was one', (error, message, statement) => {
  expect(contractViolation(2, { code: 'threw', facts: { error, during: 'timer' } })).toMatchObject({
    message: expect.stringContaining(message),
    statement: expect.stringContaining(statement),
  });
});

test.each(['applyCh: expected index 2, found 3', 'panic: boom'])(
  'an earlier election is not the cause of "%s"',
  (text) => {
    const [name, message] = text.split(': ');
    const failing = opaque({
      ...peer,
      step(config, state, input) {
        if (input.type === 'message' && input.message.type === 'RequestVoteReply')
          throw Object.assign(new Error(message), { name });
        return peer.step(config, state, input);
      },
      claims: () => null,
    });
    const votes = [1, 2].map((id) => deliver('RequestVote', id, 3));
    const schedule = decided([timeout(1), timeout(2), ...votes, deliver('RequestVoteReply', 3, 2)]);
    const config = { ...schedule.config, checks: 'end-to-end' } as const;
    const recording = new Recording(failing, { ...schedule, config });
    const steps = new Steps(recording, true);
    expect(steps.all.some((step) => findDeviation(steps, step) !== null)).toBe(true);
    const { misstep, suspects, detection } = conflictOf(recording)!;
    expect(misstep).toBeNull();
    expect(suspects[0]!.event).toBe(detection);
  },
);

test('a report states how the peer numbers its servers', () => {
  const text = (given: Peer): string =>
    printCounterexample(buildCounterexample(given, decided(TWO_VOTES))).join('\n');
  expect(text({ ...peer, firstServerNumber: 0 })).toContain('n1 is server 0, n2 is 1');
  expect(text(peer)).not.toContain('is server');
});

test('an unknown term, and the time of a decision, are omitted', () => {
  expect(formatEntries(2, [{ term: 0, command: 'x' }])).not.toContain('/0');
  expect(sentenceOf(new Recording(peer, decided(TWO_VOTES)), 0)).toMatch(/^#0 n1 election timer/);
});

ciTest('a liveness report says what repeats', () => {
  const deaf: Peer = {
    ...raft,
    step(config, state, input) {
      const isAppend = input.type === 'message' && input.message.type === 'AppendEntries';
      const result = raft.step(config, state, input);
      if (!isAppend) return result;
      // It follows the leader, but stores nothing.
      const timers = result.effects.filter(({ type }) => type === 'setTimer');
      return raft.view(result.state).log.lastIndex === 0 ? result : { state, effects: timers };
    },
  };
  const schedule = drawn('calm', 1, 3).schedule;
  const { repeats } = conflictOf(new Recording(deaf, schedule, { strict: false }))!;
  expect(repeats).toMatch(/^n\d receives AppendEntries\w* from n\d \d+ times/);
});
