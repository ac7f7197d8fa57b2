/** The candidate's side of an election: requesting votes and becoming leader (Raft §5.2). */
import { NONE, type PeerId } from '../../contract/peer.ts';
import { assert } from '../core/assert.ts';
import { leaveLeader } from '../core/follow.ts';
import { inherit } from '../core/lease-guard.ts';
import { isQuorum, trackMembers } from '../core/membership.ts';
import { sendAfterWrites } from '../core/persistence.ts';
import {
  cancelElectionTimer,
  QUORUM_TIMER,
  restartElectionTimer,
  restartHeartbeatTimer,
  startLeaderTimer,
} from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';
import { votersOf } from '../log/configuration.ts';
import { requestVote, type RaftMessage, type RequestVoteReply } from '../messages/messages.ts';
import { askForLease } from '../core/lease.ts';
import { sendEntriesToAll, sendHeartbeats } from '../replication/leader.ts';
import { appendOwn } from '../replication/proposals.ts';

/** Starts an election in the next term. `isTransfer` is true if the leader requested it. */
export function startElection(turn: Turn, isTransfer: boolean): void {
  const { state, config } = turn;
  assert(state.progress === null, 'Raft figure 4: leaders do not become candidates');
  state.term += 1;
  state.votedFor = config.id;
  state.role = 'candidate';
  leaveLeader(turn, NONE);
  state.hasPromised = false;
  state.preVotes = 0;
  state.votes = 0;
  restartElectionTimer(turn);
  const { lastIndex, lastTerm } = state.log;
  askVoters(turn, requestVote(state.term, lastIndex, lastTerm, isTransfer));
}

export function askVoters(turn: Turn, request: RaftMessage): void {
  for (const voter of votersOf(turn.state.configuration)) {
    if (voter !== turn.config.id) sendAfterWrites(turn, voter, request);
  }
}

export function onRequestVoteReply(turn: Turn, from: PeerId, reply: RequestVoteReply): void {
  const { state, rules } = turn;
  if (!rules.isVoteCurrent(reply.term, state.term)) return;
  if (state.role === 'candidate' && reply.voteGranted) collectVote(turn, from);
}

/** Counts a vote (our own once it is durable), and becomes leader on reaching a majority. */
export function collectVote(turn: Turn, voter: PeerId): void {
  const { state, rules } = turn;
  assert(state.role === 'candidate', 'Raft §5.2: only candidates collect votes');
  state.votes = rules.addVote(state.votes, voter);
  if (isQuorum(turn, state.votes)) becomeLeader(turn);
}

function becomeLeader(turn: Turn): void {
  const { state, config, extensions } = turn;
  state.role = 'leader';
  state.leader = config.id;
  state.votes = 0;
  state.progress = trackMembers(turn, []);
  cancelElectionTimer(turn);
  restartHeartbeatTimer(turn);
  if (extensions.checkQuorum) startLeaderTimer(turn, QUORUM_TIMER);
  askForLease(turn);
  inherit(turn);
  if (config.noopOnElection) {
    appendOwn(turn, { term: state.term, kind: 'noop' });
    sendEntriesToAll(turn);
  } else {
    sendHeartbeats(turn);
  }
}
