/** When a server stands for election, and whom it asks. The notes: who supports its pre-vote; null: none is under way. */
import { NONE, type PeerId, type WriteToken } from '../../contract/index.ts';
import type { PreVote, RequestVote } from '../../raft/messages/messages.ts';
import { electorateOf, isQuorum } from '../../sim/check/quorum.ts';
import { auditRule, including, NOTHING, isChanging, type Seen, type Fail } from './step.ts';

export const candidacies = auditRule({
  name: 'Orderly Candidacy',
  breaches: {
    'stands-unasked': 'stands for election without a reason',
    'does-not-stand': 'does not stand for election when it should',
    'asks-wrongly': 'does not ask each of the other voters once',
    'wrong-transfer': 'is wrong about whether its leader told it to stand',
    'still-candidate': 'begins a pre-vote without ending its candidacy',
  },
  initial: null,
  judge(seen, earlier: readonly PeerId[] | null, fail) {
    const { before, after, message, options } = seen;
    const isCurrent = message?.term === before.term;
    const stands = after.role === 'candidate' && after.term > before.term;
    const isTold = message?.type === 'TimeoutNow' && message.term >= before.term && mayStand(seen);
    const next = seen.timer === 'election' ? seen.sets('election') : null;
    // A shorter wait is the second part of the same timeout.
    const isUp = next !== null && (next?.minUs ?? Infinity) >= seen.config.electionTimeoutMinUs;
    const tries = isUp && mayStand(seen);
    const polls = tries && options.preVote === true;
    let supporters = polls ? NOTHING : earlier;
    if (seen.hearsLeader || (message !== null && after.term > before.term && !stands))
      supporters = null;
    if (supporters !== null && message?.type === 'PreVoteReply' && message.granted && isCurrent) {
      supporters = including(supporters, seen.from);
    }
    const isDue = isTold || (supporters === null ? tries : seen.isQuorumWith(supporters));
    if (stands !== isDue) fail(seen, stands ? 'stands-unasked' : 'does-not-stand');
    if (isUp && !tries && seen.sent('PreVote').length > 0) fail(seen, 'stands-unasked');
    if (polls && !asksAll(seen, 'PreVote')) fail(seen, 'asks-wrongly');
    if (polls && !stands && after.role !== 'follower') fail(seen, 'still-candidate');
    if (!stands) return supporters;
    if (!asksAll(seen, 'RequestVote')) fail(seen, 'asks-wrongly');
    if (seen.sent('RequestVote').some(({ transfer }) => transfer !== isTold))
      fail(seen, 'wrong-transfer');
    return null;
  },
});

/** Whoever a change removes may stand until that is committed. */
function mayStand(seen: Seen): boolean {
  const { id } = seen.config;
  return (
    electorateOf(seen.configuration).includes(id) ||
    electorateOf(seen.configurationAt(seen.before.commitIndex)).includes(id)
  );
}

function asksAll(seen: Seen, type: 'PreVote' | 'RequestVote'): boolean {
  const others = electorateOf(seen.configuration).filter((id) => id !== seen.config.id);
  return (
    seen.sent(type).length === others.length &&
    others.every((id) => seen.sent(type, id).length === 1)
  );
}

/** Whom a server supports, and when it stays with its leader. The notes: whether it is bound by a promise. */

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

/** When a candidate has won. One that miscounts is mostly the only leader all the same. */

interface Notes {
  readonly voters: readonly PeerId[];
  /** The write of its own vote. */
  readonly token: WriteToken;
}

const initial: Notes = { voters: NOTHING, token: 0 };

export const voteCounting = auditRule({
  name: 'Vote Counting',
  breaches: {
    early: 'leads without the durable votes of a majority',
    late: 'does not lead although a majority has voted for it',
  },
  initial,
  judge(seen, notes, fail) {
    const { input, message, before, after } = seen;
    if (seen.led || after.role === 'follower') return initial;
    let { voters, token } = notes;
    if (after.term > before.term) {
      voters = NOTHING;
      token = seen.did('saveHardState')[0]?.token ?? Infinity;
    } else if (input?.type === 'persisted' && input.token >= token) {
      voters = including(voters, seen.config.id);
    } else if (
      message?.type === 'RequestVoteReply' &&
      message.voteGranted &&
      message.term === after.term
    ) {
      voters = including(voters, seen.from);
    }
    const hasWon = isQuorum(seen.configuration, (id) => voters.includes(id));
    return hasWon === seen.leads ? { voters, token } : fail(seen, hasWon ? 'late' : 'early');
  },
});

/** When a leader gives up. The notes: who has answered since it last checked. */

export const steppingDown = auditRule({
  name: 'Stepping Down',
  breaches: {
    clings: 'goes on leading when it should step down',
    resigns: 'steps down without a reason',
    'snapshot-to-silent': 'sends a snapshot to a server that does not answer',
  },
  initial: NOTHING,
  judge(seen, earlier: readonly PeerId[], fail) {
    const { before, after, config } = seen;
    if (!seen.led || after.term > before.term) return NOTHING;
    const heard = seen.reply === null ? earlier : including(earlier, seen.from);
    const isRemoved = !electorateOf(seen.configuration).includes(config.id) && !isChanging(after);
    const isAlone = seen.timer === 'quorum' && !seen.isQuorumWith(heard);
    if (seen.leads === (isRemoved || isAlone)) fail(seen, seen.leads ? 'clings' : 'resigns');
    if (seen.options.checkQuorum !== true) return heard;
    for (const { to, message } of seen.did('send')) {
      if (message.type === 'InstallSnapshot' && !heard.includes(to))
        fail(seen, 'snapshot-to-silent');
    }
    return seen.timer === 'quorum' ? NOTHING : heard;
  },
});
