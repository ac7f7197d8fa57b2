/**
 * Who is still there. A leader that hears from no majority steps down, so that its clients look for another (Dissertation
 * §6.2); a server that hears from a leader ignores candidates, so that none that was removed or cut off deposes it (§4.2.3).
 */
import { NONE, type PeerId } from '../../contract/peer.ts';
import { becomeFollower } from '../core/follow.ts';
import { isQuorum } from '../core/membership.ts';
import { QUORUM_TIMER, startLeaderTimer } from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';
import { isVoter } from '../log/configuration.ts';
import type { RaftMessage } from '../messages/messages.ts';

/** A follower has answered in `term`. */
export function noteContact({ state, extensions }: Turn, from: PeerId, term: number): void {
  if (!extensions.checkQuorum || state.role !== 'leader' || term !== state.term) return;
  state.heardFrom |= 1 << (from - 1);
}

/** A leader has listened for an election timeout. */
export function onQuorumTimeout(turn: Turn): void {
  const { state, config } = turn;
  if (state.role !== 'leader') return;
  if (!isQuorum(turn, state.heardFrom | (1 << (config.id - 1)))) {
    becomeFollower(turn, state.term, NONE);
    return;
  }
  state.heardFrom = 0;
  startLeaderTimer(turn, QUORUM_TIMER);
}

/**
 * Whether a message of a newer term changes nothing here, not even the term. A candidate that has no vote may never learn that
 * it was removed, or that the change that gave it one came to nothing: it would depose one leader after the other.
 */
export function isIgnored(turn: Turn, from: PeerId, message: RaftMessage): boolean {
  const { state, rules, extensions } = turn;
  const hearsLeader = state.leader !== NONE || state.hasPromised;
  switch (message.type) {
    case 'PreVote':
      return rules.ignoresCandidate(hearsLeader, false);
    case 'RequestVote':
      return (
        (extensions.checkQuorum || state.hasPromised || !isVoter(state.configuration, from)) &&
        rules.ignoresCandidate(hearsLeader, message.transfer)
      );
    default:
      return false;
  }
}
