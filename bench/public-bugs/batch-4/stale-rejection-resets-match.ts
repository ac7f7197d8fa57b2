/**
 * databendlabs/openraft commit fbbf37b1 (2026-08-20): a leader acts on the rejection of entries even
 * if that request has been superseded. If the follower has since acknowledged the rejected index,
 * the leader concludes that it has lost its log, and forgets its match index. The model follows the
 * setting that allows followers to lose their logs. An extra field of the reply tells a rejection of
 * entries from that of a heartbeat (in the control too).
 *
 * Faulty step: a late rejection of entries resets a follower's match index.
 */
import { probing } from '../../../raft/core/progress.ts';
import type { AppendEntriesReply, PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  modelPeer,
  received,
  rewritten,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'stale-rejection-resets-match';

interface Reply extends AppendEntriesReply {
  readonly rejectsEntries?: true;
}

function controlStep(config: PeerConfig, state: RaftState, input: Input): Result {
  const result = standardStep(config, state, input);
  if (!received(input, 'AppendEntries')?.message.entries.length) return result;
  return rewritten(result, 'AppendEntriesReply', (reply): Reply =>
    reply.rejectedIndex > 0 ? { ...reply, rejectsEntries: true } : reply,
  );
}

export function isFaultyStep(_config: PeerConfig, state: RaftState, input: Input): boolean {
  const reply = received(input, 'AppendEntriesReply');
  if (reply === null) return false;
  const { term, rejectedIndex, rejectsEntries }: Reply = reply.message;
  const matchIndex = state.progress?.[reply.from]?.matchIndex ?? 0;
  return rejectsEntries === true && term === state.term && rejectedIndex <= matchIndex;
}

function step(config: PeerConfig, state: RaftState, input: Input): Result {
  if (!isFaultyStep(config, state, input)) return controlStep(config, state, input);
  const { from, message } = received(input, 'AppendEntriesReply')!;
  // With this progress, the built-in Raft takes the rejection for the answer to its current probe.
  const progress = state.progress!.with(from, probing(0, message.rejectedIndex + 1));
  return standardStep(config, { ...state, progress }, input);
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME, controlStep);
