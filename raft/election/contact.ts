/**
 * CheckQuorum. A leader that hears from no majority steps down, so that its clients try another
 * server (Dissertation §6.2). A server that hears from a leader ignores candidates, so that removed
 * or partitioned servers cannot depose that leader (§4.2.3).
 */
import { NONE, type PeerId } from '../../contract/peer.ts';
import { becomeFollower } from '../core/follow.ts';
import { isQuorum } from '../core/membership.ts';
import { QUORUM_TIMER, startLeaderTimer } from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';
import { isVoter } from '../log/configuration.ts';
import type { RaftMessage } from '../messages/messages.ts';

/** Records that a follower replied in `term`. */
export function noteContact({ state, extensions }: Turn, from: PeerId, term: number): void {
  if (!extensions.checkQuorum || state.role !== 'leader' || term !== state.term) return;
  state.heardFrom |= 1 << (from - 1);
}

/** Steps down unless a majority has replied within the last election timeout. */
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
 * Whether to ignore a message from a newer term, without even adopting the term. A non-voter may
 * never learn that it was removed, or that the change that added it was reverted. If its vote
 * requests were honoured, it would depose one leader after another.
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
