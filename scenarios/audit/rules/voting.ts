/** Whom a server supports, and when it stays with its leader. The notes: whether it is bound by a promise. */
import { NONE } from '../../../contract/index.ts';
import type { PreVote, RequestVote } from '../../../raft/messages/messages.ts';
import { electorateOf } from '../../../sim/check/quorum.ts';
import { auditRule, type Fail } from '../steps/rule.ts';
import type { Seen } from '../steps/seen.ts';

const breaches = {
  disturbed: 'heeds a candidate although it has a leader',
  unanswered: 'does not answer a request',
  'wrongly-granted': 'supports a candidate that it must refuse',
  'wrongly-refused': 'refuses a candidate without a reason',
  'wrong-leader': 'names another leader than the one that it hears from',
  'wrong-promise': 'makes a promise that `leaseReads` does not ask for, or withholds one',
  'stale-accepted': 'accepts what a leader of an earlier term sends',
};

export const voting = auditRule({
  name: 'Fair Voting',
  breaches,
  initial: false,
  judge(seen, isBound: boolean, fail) {
    const { input, message, after, options } = seen;
    if (input === null) return options.leaseReads === true && after.term > 0;
    if (after.leader !== leaderAfter(seen)) fail(seen, 'wrong-leader');
    if (message?.type === 'PreVote' || message?.type === 'RequestVote') {
      judgeAnswer(seen, message, isBound, fail);
    } else if (message?.type === 'InstallSnapshot') {
      const reply = seen.sent('InstallSnapshotReply')[0] ?? fail(seen, 'unanswered');
      if (reply.matchIndex > 0 && !seen.hearsLeader) fail(seen, 'stale-accepted');
    } else if (message?.type === 'AppendEntries') {
      const { success, isPromise } = seen.sent('AppendEntriesReply')[0] ?? fail(seen, 'unanswered');
      if (success && !seen.hearsLeader) fail(seen, 'stale-accepted');
      if (isPromise !== (success && options.leaseReads === true)) fail(seen, 'wrong-promise');
      if (isPromise) return true;
    }
    return isBound && seen.timer !== 'election' && after.role === 'follower';
  },
});

function leaderAfter(seen: Seen): number {
  if (seen.leads) return seen.config.id;
  if (seen.hearsLeader) return seen.from;
  const isGone = seen.led || seen.timer === 'election' || seen.after.term > seen.before.term;
  return isGone ? NONE : seen.before.leader;
}

function judgeAnswer(
  seen: Seen,
  request: PreVote | RequestVote,
  isBound: boolean,
  fail: Fail<typeof breaches>,
): void {
  const { before, after, from } = seen;
  const isPreVote = request.type === 'PreVote';
  const isTransfer = !isPreVote && request.transfer;
  const isNewer = request.term > before.term;
  const isSticky =
    isPreVote ||
    seen.options.checkQuorum === true ||
    !electorateOf(seen.configuration).includes(from);
  if (isNewer && !isTransfer && (isBound || (isSticky && before.leader !== NONE))) {
    if (after.term > before.term) fail(seen, 'disturbed');
    return;
  }
  const isGranted = isPreVote
    ? seen.sent('PreVoteReply')[0]?.granted
    : seen.sent('RequestVoteReply')[0]?.voteGranted;
  if (isGranted === undefined) fail(seen, 'unanswered');
  const hasVote = isNewer || before.votedFor === NONE || before.votedFor === from;
  const isFree = isPreVote ? after.leader === NONE : hasVote && (isTransfer || !isBound);
  const lead =
    request.lastLogTerm - before.log.lastTerm || request.lastLogIndex - before.log.lastIndex;
  const isDue = isFree && lead >= 0 && request.term >= before.term;
  if (isGranted !== isDue) fail(seen, isGranted ? 'wrongly-granted' : 'wrongly-refused');
}
