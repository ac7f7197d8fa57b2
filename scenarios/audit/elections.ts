/** Audit rules for elections: starting them, voting, counting votes and stepping down. */
import { NONE, type PeerId, type WriteToken } from '../../contract/index.ts';
import type { PreVote, RequestVote } from '../../raft/messages/messages.ts';
import { electorateOf, isQuorum } from '../../sim/check/quorum.ts';
import { isChanging } from '../../sim/check/configurations.ts';
import { auditRule, including, NOTHING, type AuditedStep, type Fail } from './step.ts';

/**
 * Checks when a server starts an election and which servers it asks. The notes are the supporters
 * of its current pre-vote, or null if there is none.
 */
export const candidacies = auditRule({
  name: 'Orderly Candidacy',
  breaches: {
    'stands-unasked': 'stands for election without a reason',
    'does-not-stand': 'does not stand for election when it should',
    'asks-wrongly': 'does not ask each of the other voters once',
    'wrong-transfer': 'sets the transfer flag of its vote request incorrectly',
    'still-candidate': 'begins a pre-vote without ending its candidacy',
  },
  initial: null,
  check(step, earlier: readonly PeerId[] | null, fail) {
    const { before, after, message, options } = step;
    const isCurrent = message?.term === before.term;
    const stands = after.role === 'candidate' && after.term > before.term;
    const gotTimeoutNow =
      message?.type === 'TimeoutNow' && message.term >= before.term && mayStand(step);
    const next = step.timer === 'election' ? step.sets('election') : null;
    // A shorter wait is the second part of the same timeout.
    const isUp = next !== null && (next?.minUs ?? Infinity) >= step.config.electionTimeoutMinUs;
    const tries = isUp && mayStand(step);
    const polls = tries && options.preVote === true;
    let supporters = polls ? NOTHING : earlier;
    if (step.hearsLeader || (message !== null && after.term > before.term && !stands))
      supporters = null;
    if (supporters !== null && message?.type === 'PreVoteReply' && message.granted && isCurrent) {
      supporters = including(supporters, step.from);
    }
    const isDue = gotTimeoutNow || (supporters === null ? tries : step.isQuorumWith(supporters));
    if (stands !== isDue) fail(step, stands ? 'stands-unasked' : 'does-not-stand');
    if (isUp && !tries && step.sent('PreVote').length > 0) fail(step, 'stands-unasked');
    if (polls && !asksAll(step, 'PreVote')) fail(step, 'asks-wrongly');
    if (polls && !stands && after.role !== 'follower') fail(step, 'still-candidate');
    if (!stands) return supporters;
    if (!asksAll(step, 'RequestVote')) fail(step, 'asks-wrongly');
    if (step.sent('RequestVote').some(({ transfer }) => transfer !== gotTimeoutNow))
      fail(step, 'wrong-transfer');
    return null;
  },
});

/** A voter that a change removes may start elections until the change is committed. */
function mayStand(step: AuditedStep): boolean {
  const { id } = step.config;
  return (
    electorateOf(step.configuration).includes(id) ||
    electorateOf(step.configurationAt(step.before.commitIndex)).includes(id)
  );
}

function asksAll(step: AuditedStep, type: 'PreVote' | 'RequestVote'): boolean {
  const others = electorateOf(step.configuration).filter((id) => id !== step.config.id);
  return (
    step.sent(type).length === others.length &&
    others.every((id) => step.sent(type, id).length === 1)
  );
}

const breaches = {
  disturbed: "adopts a candidate's term although it has a leader",
  unanswered: 'does not answer a request',
  'wrongly-granted': 'supports a candidate that it must refuse',
  'wrongly-refused': 'refuses a candidate without a reason',
  'wrong-leader': 'names another leader than the one that it hears from',
  'wrong-promise': 'makes a promise that `leaseReads` does not ask for, or withholds one',
  'stale-accepted': 'accepts what a leader of an earlier term sends',
};

/**
 * Checks which candidates a server supports, and when it stays with its leader. The notes record
 * whether it has granted a lease.
 */
export const voting = auditRule({
  name: 'Fair Voting',
  breaches,
  initial: false,
  check(step, isBound: boolean, fail) {
    const { input, message, after, options } = step;
    if (input === null) return options.leaseReads === true && after.term > 0;
    if (after.leader !== leaderAfter(step)) fail(step, 'wrong-leader');
    if (message?.type === 'PreVote' || message?.type === 'RequestVote') {
      checkAnswer(step, message, isBound, fail);
    } else if (message?.type === 'InstallSnapshot') {
      const reply = step.sent('InstallSnapshotReply')[0] ?? fail(step, 'unanswered');
      if (reply.matchIndex > 0 && !step.hearsLeader) fail(step, 'stale-accepted');
    } else if (message?.type === 'AppendEntries') {
      const { success, isPromise } = step.sent('AppendEntriesReply')[0] ?? fail(step, 'unanswered');
      if (success && !step.hearsLeader) fail(step, 'stale-accepted');
      if (isPromise !== (success && options.leaseReads === true)) fail(step, 'wrong-promise');
      if (isPromise) return true;
    }
    return isBound && step.timer !== 'election' && after.role === 'follower';
  },
});

function leaderAfter(step: AuditedStep): number {
  if (step.leads) return step.config.id;
  if (step.hearsLeader) return step.from;
  const isGone = step.led || step.timer === 'election' || step.after.term > step.before.term;
  return isGone ? NONE : step.before.leader;
}

function checkAnswer(
  step: AuditedStep,
  request: PreVote | RequestVote,
  isBound: boolean,
  fail: Fail<typeof breaches>,
): void {
  const { before, after, from } = step;
  const isPreVote = request.type === 'PreVote';
  const isTransfer = !isPreVote && request.transfer;
  const isNewer = request.term > before.term;
  const isSticky =
    isPreVote ||
    step.options.checkQuorum === true ||
    !electorateOf(step.configuration).includes(from);
  if (isNewer && !isTransfer && (isBound || (isSticky && before.leader !== NONE))) {
    if (after.term > before.term) fail(step, 'disturbed');
    return;
  }
  const isGranted = isPreVote
    ? step.sent('PreVoteReply')[0]?.granted
    : step.sent('RequestVoteReply')[0]?.voteGranted;
  if (isGranted === undefined) fail(step, 'unanswered');
  const hasVote = isNewer || before.votedFor === NONE || before.votedFor === from;
  const isFree = isPreVote ? after.leader === NONE : hasVote && (isTransfer || !isBound);
  const lead =
    request.lastLogTerm - before.log.lastTerm || request.lastLogIndex - before.log.lastIndex;
  const isDue = isFree && lead >= 0 && request.term >= before.term;
  if (isGranted !== isDue) fail(step, isGranted ? 'wrongly-granted' : 'wrongly-refused');
}

interface Notes {
  readonly voters: readonly PeerId[];
  /** The write that stores the candidate's own vote. */
  readonly token: WriteToken;
}

const initial: Notes = { voters: NOTHING, token: 0 };

/**
 * Checks when a candidate wins. A miscount rarely violates safety, because the candidate is usually
 * the only leader anyway.
 */
export const voteCounting = auditRule({
  name: 'Vote Counting',
  breaches: {
    early: 'leads without the durable votes of a majority',
    late: 'does not lead although a majority has voted for it',
  },
  initial,
  check(step, notes, fail) {
    const { input, message, before, after } = step;
    if (step.led || after.role === 'follower') return initial;
    let { voters, token } = notes;
    if (after.term > before.term) {
      voters = NOTHING;
      token = step.emitted('saveHardState')[0]?.token ?? Infinity;
    } else if (input?.type === 'persisted' && input.token >= token) {
      voters = including(voters, step.config.id);
    } else if (
      message?.type === 'RequestVoteReply' &&
      message.voteGranted &&
      message.term === after.term
    ) {
      voters = including(voters, step.from);
    }
    const hasWon = isQuorum(step.configuration, (id) => voters.includes(id));
    return hasWon === step.leads ? { voters, token } : fail(step, hasWon ? 'late' : 'early');
  },
});

/**
 * Checks when a leader steps down. The notes list the servers that replied since its last quorum
 * check.
 */
export const steppingDown = auditRule({
  name: 'Stepping Down',
  breaches: {
    clings: 'remains leader when it should step down',
    resigns: 'steps down without a reason',
    'snapshot-to-silent': 'sends a snapshot to a server that does not answer',
  },
  initial: NOTHING,
  check(step, earlier: readonly PeerId[], fail) {
    const { before, after, config } = step;
    if (!step.led || after.term > before.term) return NOTHING;
    const heard = step.reply === null ? earlier : including(earlier, step.from);
    const isRemoved = !electorateOf(step.configuration).includes(config.id) && !isChanging(after);
    const isAlone = step.timer === 'quorum' && !step.isQuorumWith(heard);
    if (step.leads === (isRemoved || isAlone)) fail(step, step.leads ? 'clings' : 'resigns');
    if (step.options.checkQuorum !== true) return heard;
    for (const { to, message } of step.emitted('send')) {
      if (message.type === 'InstallSnapshot' && !heard.includes(to))
        fail(step, 'snapshot-to-silent');
    }
    return step.timer === 'quorum' ? NOTHING : heard;
  },
});
