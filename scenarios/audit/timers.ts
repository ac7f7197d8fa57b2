/** Which timers run, and for how long. The notes: their names. */
import { NONE } from '../../contract/index.ts';
import { auditRule, including, NOTHING, type Fail, type Seen } from './step.ts';

const breaches = {
  missing: 'lacks a timer that it needs',
  needless: 'sets a timer twice, or cancels one that does not run',
  stray: 'has a timer running that it has no use for',
  'wrong-restart': 'restarts its election timer without a reason, or fails to',
  'wrong-timeout': 'waits for another time than its configuration says',
};

export const timers = auditRule({
  name: 'Timer Discipline',
  breaches,
  initial: NOTHING,
  judge(seen, earlier: readonly string[], fail) {
    let running = seen.timer === null ? earlier : earlier.filter((name) => name !== seen.timer);
    for (const effect of seen.effects) {
      if (effect.type === 'setTimer') running = including(running, effect.timer);
      else if (effect.type === 'cancelTimer')
        running = running.filter((name) => name !== effect.timer);
    }
    if (isWasteful(seen, earlier)) fail(seen, 'needless');
    if (seen.leads) {
      judgeLeader(seen, running, fail);
    } else {
      // That of LeaseGuard is left to run out.
      if (running.some((name) => name !== 'election' && name !== 'guard')) fail(seen, 'stray');
      judgeElectionTimer(seen, fail);
    }
    return running;
  },
});

function isWasteful(seen: Seen, running: readonly string[]): boolean {
  if (seen.sets('flush') !== undefined && running.includes('flush')) return true;
  if (seen.did('setTimer').some((set) => set !== seen.sets(set.timer))) return true;
  // Nobody keeps track of which of these still run.
  const mayRun = (timer: string): boolean =>
    timer === 'election' || (seen.options.leaseReads === true && timer.startsWith('lease'));
  return seen.did('cancelTimer').some(({ timer }) => !running.includes(timer) && !mayRun(timer));
}

function judgeLeader(seen: Seen, running: readonly string[], fail: Fail<typeof breaches>): void {
  const checks = seen.options.checkQuorum === true;
  const appends = seen.led && seen.after.log.lastIndex > seen.before.log.lastIndex;
  if (running.includes('election')) fail(seen, 'stray');
  if (running.includes('quorum') !== checks) fail(seen, checks ? 'missing' : 'stray');
  if (!running.includes('heartbeat') || (appends && !running.includes('flush')))
    fail(seen, 'missing');
}

function judgeElectionTimer(seen: Seen, fail: Fail<typeof breaches>): void {
  const { before, after, input, timer } = seen;
  const set = seen.sets('election');
  const hasReason =
    input === null ||
    seen.led ||
    seen.hearsLeader ||
    (after.role === 'candidate' && after.term > before.term) ||
    seen.sent('RequestVoteReply')[0]?.voteGranted === true;
  if (timer !== 'election' && hasReason !== (set !== undefined)) fail(seen, 'wrong-restart');
  if (set !== undefined && !isTimeout(seen, set.minUs, set.maxUs)) fail(seen, 'wrong-timeout');
}

/** A server that minds a leader or a promise waits in two parts: the shortest timeout, then the random rest. */
function isTimeout(seen: Seen, minUs: number, maxUs: number): boolean {
  const {
    config,
    options,
    before,
    input,
    configuration: { voters, outgoing },
  } = seen;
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
  if (seen.timer === 'election')
    return minds && before.leader !== NONE ? isRest : isWhole || (promises && isRest);
  // A deposed leader has set its timer before it looks at who deposed it.
  if (minds && seen.after.leader !== NONE && !seen.led) return isFirst;
  return isWhole || (promises && isFirst);
}
