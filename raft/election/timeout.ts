/** Handles the election timeout of a server that has not heard from a leader (Raft §5.2). */
import { NONE } from '../../contract/peer.ts';
import { mayStand } from '../core/membership.ts';
import { leaveLeader } from '../core/follow.ts';
import { isInFirstPart, startSecondPart } from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';
import { startElection } from './candidate.ts';
import { startPreVote } from './pre-vote.ts';

/** Called when the election timeout, or the first part of a split one, expires. */
export function onElectionTimeout(turn: Turn): void {
  const { state, extensions } = turn;
  if (state.role === 'leader') return;
  const isFirstPart = isInFirstPart(turn);
  leaveLeader(turn, NONE);
  state.hasPromised = false;
  if (isFirstPart) startSecondPart(turn);
  else if (!mayStand(turn)) return;
  else if (extensions.preVote) startPreVote(turn);
  else startElection(turn, false);
}
