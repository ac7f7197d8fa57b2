/** When a server stands for election, and whom it asks. The notes: who supports its pre-vote; null: none is under way. */
import type { PeerId } from '../../../contract/index.ts';
import { electorateOf } from '../../../sim/check/quorum.ts';
import { auditRule } from '../steps/rule.ts';
import { including, NOTHING, type Seen } from '../steps/seen.ts';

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
