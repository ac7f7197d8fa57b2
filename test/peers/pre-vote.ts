/**
 * The built-in Raft with a pre-vote before each election (Ongaro's dissertation, §9.6). It adds two
 * kinds of message, one of which carries a term that its sender has not reached.
 *
 * Unlike in the dissertation, a voter that has recently heard from a leader still grants it.
 */
import type { Effect, Input, Peer, PeerConfig, PeerId, StepResult } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

interface Poll {
  readonly type: 'Poll';
  /** The term in which the sender would stand for election. */
  readonly nextTerm: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

interface PollReply {
  readonly type: 'PollReply';
  readonly nextTerm: number;
  readonly granted: boolean;
  /** The sender's own term. Without it, a candidate with an older term would never catch up. */
  readonly term: number;
}

type Message = RaftMessage | Poll | PollReply;

interface State {
  readonly raft: RaftState;
  /** The servers that would vote for it in `nextTerm`, including itself. Empty if no pre-vote. */
  readonly supporters: readonly PeerId[];
  readonly nextTerm: number;
}

type Result = StepResult<State, Message>;

const ELECTION = 'election';

/** Passes an input to Raft; the pre-vote ends if the term changes. */
function inRaft(config: PeerConfig, state: State, input: Input<RaftMessage>): Result {
  const { state: next, effects } = raft.step(config, state.raft, input);
  const asks = next.term < state.nextTerm;
  return { state: asks ? { ...state, raft: next } : starting(next), effects };
}

function starting(state: RaftState): State {
  return { raft: state, supporters: [], nextTerm: 0 };
}

function onTimeout(config: PeerConfig, state: State): Result {
  const { id, bootstrap, electionTimeoutMinUs, electionTimeoutMaxUs } = config;
  const { voters } = bootstrap;
  if (voters.length === 1 || !voters.includes(id))
    return inRaft(config, state, { type: 'timer', timer: ELECTION });
  const { term, log } = state.raft;
  const nextTerm = term + 1;
  const { lastIndex, lastTerm } = log;
  const message: Poll = { type: 'Poll', nextTerm, lastIndex, lastTerm };
  const asked = voters.filter((voter) => voter !== id);
  return {
    state: { raft: state.raft, supporters: [id], nextTerm },
    effects: [
      {
        type: 'setTimer',
        timer: ELECTION,
        minUs: electionTimeoutMinUs,
        maxUs: electionTimeoutMaxUs,
      },
      ...asked.map((to): Effect<Message> => ({ type: 'send', to, message, requires: 0 })),
    ],
  };
}

function onPreVote(state: State, from: PeerId, asked: Poll): Result {
  const { term, log, hardStateToken } = state.raft;
  const { nextTerm, lastTerm, lastIndex } = asked;
  const isCurrent =
    lastTerm > log.lastTerm || (lastTerm === log.lastTerm && lastIndex >= log.lastIndex);
  const granted = isCurrent && nextTerm > term;
  const message: PollReply = { type: 'PollReply', nextTerm, granted, term };
  return { state, effects: [{ type: 'send', to: from, message, requires: hardStateToken }] };
}

function onPreVoteReply(
  config: PeerConfig,
  state: State,
  from: PeerId,
  { nextTerm, granted, term }: PollReply,
): Result {
  if (term > state.raft.term) {
    // Handled like any message of a newer term.
    const message: RaftMessage = { type: 'RequestVoteReply', term, voteGranted: false };
    return inRaft(config, state, { type: 'message', from, message });
  }
  if (!granted || nextTerm !== state.nextTerm || state.supporters.includes(from))
    return { state, effects: [] };
  const supporters = [...state.supporters, from];
  if (supporters.length * 2 <= config.bootstrap.voters.length) {
    return { state: { ...state, supporters }, effects: [] };
  }
  return inRaft(config, state, { type: 'timer', timer: ELECTION });
}

export const preVoting: Peer<State, Message> = {
  name: 'pre-voting',
  init(config, durable) {
    const { state, effects } = raft.init(config, durable);
    return { state: starting(state), effects };
  },
  step(config, state, input) {
    if (input.type === 'timer' && input.timer === ELECTION) return onTimeout(config, state);
    if (input.type !== 'message') return inRaft(config, state, input);
    const { from, message } = input;
    switch (message.type) {
      case 'Poll':
        return onPreVote(state, from, message);
      case 'PollReply':
        return onPreVoteReply(config, state, from, message);
      default:
        return inRaft(config, state, { type: 'message', from, message });
    }
  },
  view: (state) => state.raft,
  kinds: { ...raft.kinds, Poll: 'pre-vote request', PollReply: 'pre-vote reply' },
  kind: (message) => (isOfRaft(message) ? raft.kind(message) : message.type),
  claims: (message, from, to) => {
    if (isOfRaft(message)) return raft.claims(message, from, to);
    return message.type === 'PollReply' ? { term: message.term } : null;
  },
};

function isOfRaft(message: Message): message is RaftMessage {
  return message.type !== 'Poll' && message.type !== 'PollReply';
}
