/** The audit rule for which timers run and for how long. Its notes list the running timers. */
import { NONE } from '../../contract/index.ts';
import { auditRule, including, NOTHING, type Fail, type AuditedStep } from './step.ts';

const breaches = {
  missing: 'lacks a timer that it needs',
  needless: 'sets a timer twice, or cancels one that does not run',
  stray: 'has a timer running that it has no use for',
  'wrong-restart': 'restarts its election timer without a reason, or fails to',
  'wrong-timeout': 'uses a different timeout than its configuration specifies',
};

export const timers = auditRule({
  name: 'Timer Discipline',
  breaches,
  initial: NOTHING,
  check(step, earlier: readonly string[], fail) {
    let running = step.timer === null ? earlier : earlier.filter((name) => name !== step.timer);
    for (const effect of step.effects) {
      if (effect.type === 'setTimer') running = including(running, effect.timer);
      else if (effect.type === 'cancelTimer')
        running = running.filter((name) => name !== effect.timer);
    }
    if (isWasteful(step, earlier)) fail(step, 'needless');
    if (step.leads) {
      checkLeader(step, running, fail);
    } else {
      // The LeaseGuard timer is left to expire.
      if (running.some((name) => name !== 'election' && name !== 'guard')) fail(step, 'stray');
      checkElectionTimer(step, fail);
    }
    return running;
  },
});

function isWasteful(step: AuditedStep, running: readonly string[]): boolean {
  if (step.sets('flush') !== undefined && running.includes('flush')) return true;
  if (step.emitted('setTimer').some((set) => set !== step.sets(set.timer))) return true;
  // The peer does not track whether these timers are still running.
  const mayRun = (timer: string): boolean =>
    timer === 'election' || (step.options.leaseReads === true && timer.startsWith('lease'));
  return step
    .emitted('cancelTimer')
    .some(({ timer }) => !running.includes(timer) && !mayRun(timer));
}

function checkLeader(
  step: AuditedStep,
  running: readonly string[],
  fail: Fail<typeof breaches>,
): void {
  const checks = step.options.checkQuorum === true;
  const appends = step.led && step.after.log.lastIndex > step.before.log.lastIndex;
  if (running.includes('election')) fail(step, 'stray');
  if (running.includes('quorum') !== checks) fail(step, checks ? 'missing' : 'stray');
  if (!running.includes('heartbeat') || (appends && !running.includes('flush')))
    fail(step, 'missing');
}

function checkElectionTimer(step: AuditedStep, fail: Fail<typeof breaches>): void {
  const { before, after, input, timer } = step;
  const set = step.sets('election');
  const hasReason =
    input === null ||
    step.led ||
    step.hearsLeader ||
    (after.role === 'candidate' && after.term > before.term) ||
    step.sent('RequestVoteReply')[0]?.voteGranted === true;
  if (timer !== 'election' && hasReason !== (set !== undefined)) fail(step, 'wrong-restart');
  if (set !== undefined && !isTimeout(step, set.minUs, set.maxUs)) fail(step, 'wrong-timeout');
}

/**
 * Whether an election timeout has the right range. A server that tracks a leader or has granted a
 * lease waits in two parts: the minimum timeout, then the random remainder.
 */
function isTimeout(step: AuditedStep, minUs: number, maxUs: number): boolean {
  const {
    config,
    options,
    before,
    input,
    configuration: { voters, outgoing },
  } = step;
  const { electionTimeoutMinUs: shortestUs, electionTimeoutMaxUs: longestUs } = config;
  const isWhole = minUs === shortestUs && maxUs === longestUs;
  const isFirst = minUs === shortestUs && maxUs === shortestUs;
  const isRest = minUs === 1 && maxUs === Math.max(1, longestUs - shortestUs);
  const promises = options.leaseReads === true;
  const minds = promises || options.preVote === true || options.checkQuorum === true;
  if (input === null) {
    if (promises && before.term > 0) return isFirst;
    const isAlone = outgoing.length === 0 && voters.every((id) => id === config.id);
    return isAlone && options.electsItself === true ? maxUs === 0 : isWhole;
  }
  if (step.timer === 'election')
    return minds && before.leader !== NONE ? isRest : isWhole || (promises && isRest);
  // A deposed leader sets its timer before it records the new leader.
  if (minds && step.after.leader !== NONE && !step.led) return isFirst;
  return isWhole || (promises && isFirst);
}
