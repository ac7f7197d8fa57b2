/**
 * tikv/tikv#4071 (explained in tikv/raft-rs#167): one heartbeat reply can confirm several forwarded
 * reads, but the handler has room for only one outgoing message. Each answer overwrites the one
 * before, and the followers that asked first wait in vain.
 *
 * Faulty step: a reply confirms several forwarded reads, and the leader answers only the last.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  faultyPeer,
  modelPeer,
  received,
  sent,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'one-read-reply-per-step';

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  if (state.reads.length < 2 || !received(input, 'AppendEntriesReply')) return false;
  const answers = sent(standardStep(config, state, input), 'ReadIndexReply');
  return answers.some(({ id }) => id !== answers[0]!.id);
}

function faultyStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const result = standardStep(config, state, input);
  const last = sent(result, 'ReadIndexReply').at(-1);
  const effects = result.effects.filter(
    (effect) =>
      effect.type !== 'send' || effect.message.type !== 'ReadIndexReply' || effect.message === last,
  );
  return { state: result.state, effects };
}

export default faultyPeer(NAME, isFaultyStep, faultyStep);
export const control = modelPeer(NAME);
