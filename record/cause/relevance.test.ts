import { expect, test } from '@jest/globals';
import { NONE } from '../../contract/peer.ts';
import { createRaftPeer, raft } from '../../raft/index.ts';
import { crash, decided, deliver, restart, timeout, TWO_VOTES } from '../counterexample/testing.ts';
import { Recording } from '../recording.ts';
import { conflictOf } from './conflict.ts';
import { identityOf } from './identity.ts';

function record(peer, decisions, config) {
  const schedule = decided(decisions);
  return new Recording(peer, { ...schedule, config: { ...schedule.config, ...config } });
}

test("a non-voter's campaign does not explain a forgotten vote, but stays in its identity", () => {
  const bootstrap = { voters: [2, 3], learners: [], outgoing: [] };
  const everyone = { ...bootstrap, voters: [1, 2, 3] };
  const peer = {
    ...raft,
    inputs: ['reconfigure'],
    init: (config, disk) =>
      raft.init({ ...config, bootstrap: everyone }, { ...disk, votedFor: NONE }),
    view: (state) => ({ ...raft.view(state), configuration: bootstrap }),
  };
  const decisions = [timeout(1), deliver('RequestVote', 1, 2), crash(2), restart(2)];
  const recording = record(peer, decisions, { bootstrap: { voters: [2, 3], learners: [] } });
  const { violation, schedule, length: events } = recording;
  expect(violation.property).toBe('Restart Truth');
  expect(conflictOf(recording).misstep?.kind).not.toBe('campaigned-without-vote');
  expect(identityOf(peer, schedule, { violation, events })).toContain('campaigned-without-vote');
});

test('a second vote that elects a leader is the cause, and names its input', () => {
  const decisions = [
    ...TWO_VOTES,
    deliver('RequestVote', 1, 3),
    deliver('RequestVoteReply', 3, 1),
    deliver('RequestVoteReply', 1, 2),
  ];
  const recording = record(createRaftPeer({ mayVoteFor: () => true }), decisions, {
    checks: 'end-to-end',
  });
  expect(conflictOf(recording).misstep).toMatchObject({
    event: 4,
    text: 'n1 voted for n2 in term 1, in which it had voted for n1, when it handled RequestVote t1 last 0/0 from n2',
  });
});
