import { expect, test } from '@jest/globals';
import { Cluster } from '../../../api/cluster/index.ts';
import { modernRaft } from '../../../raft/index.ts';
import { isTimeoutNow } from '../leader-messages.ts';

const CHECK = 'Only Leaders Replicate';
const SNAPSHOT = { index: 0, term: 0, data: null };
const MESSAGES = {
  append: { type: 'AppendEntries', prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 },
  snapshot: { type: 'InstallSnapshot', snapshot: SNAPSHOT },
  TimeoutNow: { type: 'TimeoutNow' },
};

/** Sends `message` to n3 in each step for which `termFor` returns a term. */
function sending(message, termFor, members = {}) {
  return {
    ...modernRaft,
    ...members,
    step(config, before, input) {
      const { state, effects } = modernRaft.step(config, before, input);
      const term = termFor(before, state);
      if (!term) return { state, effects };
      const send = { type: 'send', to: 3, message: { ...message, term } };
      return { state, effects: [...effects, { ...send, requires: state.hardStateToken }] };
    },
  };
}

/** Lets n2 depose n1, and returns the violation, if any. */
function violationOf(peer, more = {}) {
  const cluster = new Cluster(peer, { options: { preVote: false, checkQuorum: false }, ...more });
  try {
    cluster.hold(({ to }) => to === 3);
    cluster.elect(1);
    cluster.elect(2);
    expect(cluster.view(1)).toMatchObject({ role: 'follower', term: 2 });
    return null;
  } catch (error) {
    if (error.violation === undefined) throw error;
    return error.violation;
  }
}

const isDeposed = (before, after) => before.role === 'leader' && after.term > before.term;
const newTerm = (before, after) => isDeposed(before, after) && after.term;

test.each(Object.entries(MESSAGES))("a deposed leader's %s in the new term fails", (_, message) => {
  expect(violationOf(sending(message, newTerm))).toMatchObject({
    property: CHECK,
    facts: { server: 1, to: 3, term: 2 },
  });
});

test('a deposed leader may still send in its own term', () => {
  const oldTerm = (before, after) => isDeposed(before, after) && before.term;
  expect(violationOf(sending(MESSAGES.append, oldTerm))).toBeNull();
});

test('a candidate without a quorum may not send appends', () => {
  const stands = (before, after) => after.role === 'candidate' && after.term > before.term && 1;
  expect(violationOf(sending(MESSAGES.append, stands))).toMatchObject({
    property: CHECK,
    facts: { server: 1, term: 1, leader: null },
  });
});

test('a follower may not send in the term of its leader, unless the message claims no leadership', () => {
  const follows = (before, after) =>
    after.leader === 2 &&
    before.leader !== 2 &&
    after.votedFor === 2 &&
    after.role === 'follower' &&
    2;
  expect(violationOf(sending(MESSAGES.snapshot, follows))).toMatchObject({
    property: CHECK,
    facts: { server: 1, leader: 2 },
  });
  const claims = (...args) => ({ term: 0, ...modernRaft.claims(...args), leads: 0 });
  expect(violationOf(sending(MESSAGES.snapshot, follows, { claims }))).toBeNull();
});

test('the order to take over is recognised by its name, and its reply is not', () => {
  const names = [
    'TimeoutNow',
    'MsgTimeoutNow',
    'timeout_now_request',
    'TimeoutNowReply',
    'Timeout',
  ];
  expect(names.map(isTimeoutNow)).toEqual([true, true, true, false, false]);
});
