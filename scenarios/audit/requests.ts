/** What becomes of commands, changes and transfers. The notes: who is to succeed the leader. */
import { NONE, type PeerId } from '../../contract/index.ts';
import { auditRule, isChanging, termAt, type Fail, type Seen } from './step.ts';

const breaches = {
  unanswered: 'does not answer a request',
  'wrongly-accepted': 'accepts a request that it must refuse',
  'wrongly-refused': 'refuses a request without a reason',
  'wrong-index': 'names another index than that of the new entry',
  'wrong-hint': 'does not name the server that a client should ask',
  'wrong-way': 'takes a joint configuration that it does not need, or none where it should',
  'wrong-end': 'appends what nobody has asked for, or does not end a committed joint change',
  'wrong-noop': 'does not begin its leadership as `noopOnElection` says',
  'hands-over-early': 'tells a server to stand that is not its successor, or lacks entries',
  'hands-over-late': 'does not tell its successor to stand, which has all entries',
};

export const requests = auditRule({
  name: 'Requests Honoured',
  breaches,
  initial: NONE,
  judge(seen, earlier: PeerId, fail) {
    const { input, before, after, config } = seen;
    if (input?.type === 'propose') {
      judgeAnswer(seen, seen.led && earlier === NONE, earlier || before.leader, fail);
    } else if (input?.type === 'reconfigure') {
      judgeChange(seen, input.voters, earlier, fail);
    } else if (seen.led && seen.leads) {
      const endsJoint =
        seen.configuration.outgoing.length > 0 &&
        after.commitIndex > before.commitIndex &&
        !isChanging({ log: before.log, commitIndex: after.commitIndex });
      if (after.log.lastIndex - before.log.lastIndex !== Number(endsJoint)) fail(seen, 'wrong-end');
    }
    if (
      seen.leads &&
      !seen.led &&
      after.log.lastIndex > before.log.lastIndex !== config.noopOnElection
    ) {
      fail(seen, 'wrong-noop');
    }
    const to = input?.type === 'transfer' ? input.to : NONE;
    const begins =
      to !== NONE && seen.led && to !== config.id && seen.configuration.voters.includes(to);
    if (to !== NONE && begins !== (seen.sets('transfer') !== undefined)) {
      fail(seen, begins ? 'wrongly-refused' : 'wrongly-accepted');
    }
    if (!seen.leads || seen.timer === 'transfer') return NONE;
    const successor = begins ? to : earlier;
    judgeHandover(
      seen,
      successor,
      begins || (seen.reply !== null && seen.from === successor),
      fail,
    );
    return successor;
  },
});

function judgeAnswer(seen: Seen, isDue: boolean, hint: PeerId, fail: Fail<typeof breaches>): void {
  const accepted = seen.did('proposalAccepted')[0];
  if (accepted === undefined) {
    const { leader } = seen.did('requestDropped')[0] ?? fail(seen, 'unanswered');
    if (isDue) fail(seen, 'wrongly-refused');
    if (leader !== hint) fail(seen, 'wrong-hint');
  } else {
    if (!isDue) fail(seen, 'wrongly-accepted');
    if (accepted.index !== seen.after.log.lastIndex) fail(seen, 'wrong-index');
  }
}

function judgeChange(
  seen: Seen,
  wanted: readonly PeerId[],
  successor: PeerId,
  fail: Fail<typeof breaches>,
): void {
  const {
    before,
    after,
    configuration: { voters, outgoing },
  } = seen;
  const isSettled =
    outgoing.length === 0 &&
    !isChanging(before) &&
    termAt(before.log, before.commitIndex) === before.term;
  const isDue = seen.led && successor === NONE && isSettled && wanted.length > 0;
  judgeAnswer(seen, isDue, before.leader, fail);
  const moved = seen.config.peers.filter((id) => voters.includes(id) !== wanted.includes(id));
  const isJoint = after.configuration?.outgoing.length !== 0;
  if (isDue && isJoint !== (moved.length > 1 || seen.options.alwaysJoint === true))
    fail(seen, 'wrong-way');
}

function judgeHandover(
  seen: Seen,
  successor: PeerId,
  hasNews: boolean,
  fail: Fail<typeof breaches>,
): void {
  const told = seen.sent('TimeoutNow').length;
  if (told === 0 && !hasNews) return;
  if (successor === NONE || seen.sent('TimeoutNow', successor).length < told)
    fail(seen, 'hands-over-early');
  const known = seen.after.progress?.[successor];
  if (known == null) return;
  const isReady = known.matchIndex === seen.before.log.lastIndex;
  if (isReady !== told > 0) fail(seen, isReady ? 'hands-over-late' : 'hands-over-early');
}
