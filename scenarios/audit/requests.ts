/**
 * The audit rule for proposals, membership changes and transfers. Its notes hold the transfer
 * target.
 */
import { NONE, type PeerId } from '../../contract/index.ts';
import { isChanging } from '../../sim/check/configurations.ts';
import { auditRule, termAt, type Fail, type AuditedStep } from './step.ts';

const breaches = {
  unanswered: 'does not answer a request',
  'wrongly-accepted': 'accepts a request that it must refuse',
  'wrongly-refused': 'refuses a request without a reason',
  'wrong-index': 'reports an index other than that of the new entry',
  'wrong-hint': 'does not name the server that a client should ask',
  'wrong-way': 'takes a joint configuration that it does not need, or none where it should',
  'wrong-end': 'appends an unrequested entry, or does not end a committed joint change',
  'wrong-noop': 'does not begin its leadership as `noopOnElection` says',
  'hands-over-early': 'sends TimeoutNow to a server that is not its successor or lacks entries',
  'hands-over-late': 'does not send TimeoutNow to a successor that has all entries',
};

export const requests = auditRule({
  name: 'Requests Honoured',
  breaches,
  initial: NONE,
  check(step, earlier: PeerId, fail) {
    const { input, before, after, config } = step;
    if (input?.type === 'propose') {
      checkAnswer(step, step.led && earlier === NONE, earlier || before.leader, fail);
    } else if (input?.type === 'reconfigure') {
      checkChange(step, input.voters, earlier, fail);
    } else if (step.led && step.leads) {
      const endsJoint =
        step.configuration.outgoing.length > 0 &&
        after.commitIndex > before.commitIndex &&
        !isChanging({ log: before.log, commitIndex: after.commitIndex });
      if (after.log.lastIndex - before.log.lastIndex !== Number(endsJoint)) fail(step, 'wrong-end');
    }
    if (
      step.leads &&
      !step.led &&
      after.log.lastIndex > before.log.lastIndex !== config.noopOnElection
    ) {
      fail(step, 'wrong-noop');
    }
    const to = input?.type === 'transfer' ? input.to : NONE;
    const begins =
      to !== NONE && step.led && to !== config.id && step.configuration.voters.includes(to);
    if (to !== NONE && begins !== (step.sets('transfer') !== undefined)) {
      fail(step, begins ? 'wrongly-refused' : 'wrongly-accepted');
    }
    if (!step.leads || step.timer === 'transfer') return NONE;
    const successor = begins ? to : earlier;
    checkHandover(
      step,
      successor,
      begins || (step.reply !== null && step.from === successor),
      fail,
    );
    return successor;
  },
});

function checkAnswer(
  step: AuditedStep,
  isDue: boolean,
  hint: PeerId,
  fail: Fail<typeof breaches>,
): void {
  const accepted = step.emitted('proposalAccepted')[0];
  if (accepted === undefined) {
    const { leader } = step.emitted('requestDropped')[0] ?? fail(step, 'unanswered');
    if (isDue) fail(step, 'wrongly-refused');
    if (leader !== hint) fail(step, 'wrong-hint');
  } else {
    if (!isDue) fail(step, 'wrongly-accepted');
    if (accepted.index !== step.after.log.lastIndex) fail(step, 'wrong-index');
  }
}

function checkChange(
  step: AuditedStep,
  wanted: readonly PeerId[],
  successor: PeerId,
  fail: Fail<typeof breaches>,
): void {
  const {
    before,
    after,
    configuration: { voters, outgoing },
  } = step;
  const isSettled =
    outgoing.length === 0 &&
    !isChanging(before) &&
    termAt(before.log, before.commitIndex) === before.term;
  const isDue = step.led && successor === NONE && isSettled && wanted.length > 0;
  checkAnswer(step, isDue, before.leader, fail);
  const moved = step.config.peers.filter((id) => voters.includes(id) !== wanted.includes(id));
  const isJoint = after.configuration?.outgoing.length !== 0;
  if (isDue && isJoint !== (moved.length > 1 || step.options.alwaysJoint === true))
    fail(step, 'wrong-way');
}

function checkHandover(
  step: AuditedStep,
  successor: PeerId,
  hasNews: boolean,
  fail: Fail<typeof breaches>,
): void {
  const sentCount = step.sent('TimeoutNow').length;
  if (sentCount === 0 && !hasNews) return;
  if (successor === NONE || step.sent('TimeoutNow', successor).length < sentCount)
    fail(step, 'hands-over-early');
  const known = step.after.progress?.[successor];
  if (known == null) return;
  const isReady = known.matchIndex === step.before.log.lastIndex;
  if (isReady !== sentCount > 0) fail(step, isReady ? 'hands-over-late' : 'hands-over-early');
}
