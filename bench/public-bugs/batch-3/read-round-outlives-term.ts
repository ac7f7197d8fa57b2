/**
 * rabbitmq/ra#483: a leader in a minority served reads. The model follows the cause that the report
 * suspects. A follower answers with the highest read round that it has ever seen, even from an
 * earlier leader. The leader records that round, and takes its own later reads for confirmed.
 *
 * Faulty step: a follower replies with a read round that it saw in an earlier term.
 */
import type { PeerConfig, PeerId, RaftState } from '../../../raft/index.ts';
import { confirmReads } from '../../../raft/reads/read-index.ts';
import {
  changed,
  inTurn,
  modelPeer,
  received,
  rewritten,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'read-round-outlives-term';

interface State extends RaftState {
  /** The highest round that any leader has sent. */
  readonly seenRound?: number;
  /** Leader: the highest round that each follower has reported in this term. */
  readonly rounds?: Readonly<Record<PeerId, number>>;
  /** The term in which `seenRound` was sent. */
  readonly seenTerm?: number;
}

export function isFaultyStep(_config: PeerConfig, state: State, input: Input): boolean {
  const request = received(input, 'AppendEntries')?.message;
  if (request === undefined || request.term < state.term) return false;
  return request.round < (state.seenRound ?? 0) && request.term > (state.seenTerm ?? 0);
}

function step(config: PeerConfig, state: State, input: Input): Result {
  let { seenRound = 0, seenTerm = 0, rounds = {} } = state;
  let result = standardStep(config, state, input);
  const { term, role, reads } = result.state;
  const request = received(input, 'AppendEntries')?.message;
  if (request?.term === term) {
    if (request.round >= seenRound) [seenRound, seenTerm] = [request.round, term];
    result = rewritten(result, 'AppendEntriesReply', (reply) => ({ ...reply, round: seenRound }));
  }
  const reply = received(input, 'AppendEntriesReply');
  if (role !== 'leader') rounds = {};
  else if (reply?.message.term === term) {
    rounds = { ...rounds, [reply.from]: Math.max(rounds[reply.from] ?? 0, reply.message.round) };
  }
  if (reads.length > 0) {
    const confirmed = inTurn(config, result.state, (turn) => {
      for (const peer of config.peers) confirmReads(turn, peer, term, rounds[peer] ?? 0);
    });
    result = { state: confirmed.state, effects: [...result.effects, ...confirmed.effects] };
  }
  return changed<State>(result, { seenRound, seenTerm, rounds });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
