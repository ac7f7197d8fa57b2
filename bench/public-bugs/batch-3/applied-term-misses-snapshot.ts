/**
 * tikv/tikv#10476 (for #10225): installing a snapshot updates the applied index but not the applied
 * term. A server that becomes leader, and must send a snapshot before it has applied another entry,
 * labels it with the old term. The receiver's log then disagrees with every other.
 *
 * Faulty step: a leader sends a snapshot with the term that it had applied before installing it.
 */
import type { PeerConfig, RaftState } from '../../../raft/index.ts';
import {
  changed,
  modelPeer,
  rewritten,
  sent,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'applied-term-misses-snapshot';

interface State extends RaftState {
  /** The index of the last installed snapshot, and the applied term from before it. */
  readonly applied?: { readonly index: number; readonly term: number } | undefined;
}

function appliedTerm({ applied, lastApplied, log }: State): number {
  if (applied !== undefined && lastApplied <= applied.index) return applied.term;
  return log.termAt(Math.max(lastApplied, log.snapshotIndex));
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  const { applied, lastApplied, role } = state;
  if (role !== 'leader' || applied === undefined || lastApplied > applied.index) return false;
  return sent(standardStep(config, state, input), 'InstallSnapshot').some(
    ({ snapshot }) => snapshot.term !== applied.term,
  );
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const result = standardStep(config, state, input);
  if (result.effects.some((effect) => effect.type === 'applySnapshot')) {
    const applied = { index: result.state.log.snapshotIndex, term: appliedTerm(state) };
    return changed<State>(result, { applied });
  }
  const kept = changed<State>(result, { applied: state.applied });
  if (!isFaultyStep(config, state, input)) return kept;
  return rewritten(kept, 'InstallSnapshot', (message) => ({
    ...message,
    snapshot: { ...message.snapshot, term: appliedTerm(state) },
  }));
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
