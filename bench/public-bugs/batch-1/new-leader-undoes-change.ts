/**
 * eBay/NuRaft#67: a new leader starts its term with a copy of the configuration instead of a no-op.
 * It copies the last one that it knows to be committed, and overlooks a newer one in its log. The
 * inherited change is committed together with the copy, which undoes it.
 *
 * Faulty step: a server takes office with an uncommitted change in its log.
 */
import { configurationAt } from '../../../raft/log/configuration.ts';
import { sendEntriesToAll } from '../../../raft/replication/leader.ts';
import { appendOwn } from '../../../raft/replication/proposals.ts';
import { modernRaft, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import {
  changed,
  inTurn,
  modelPeer,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'new-leader-undoes-change';

interface State extends RaftState {
  /**
   * The index of the configuration at start-up. NuRaft stores its committed configuration, whereas
   * this Raft forgets its commit index, so the one on disk counts as committed.
   */
  readonly storedIndex?: number;
}

function storedIndexOf({ storedIndex = Infinity, configurationIndex }: State): number {
  return Math.min(storedIndex, configurationIndex);
}

function committedIndexOf(state: State): number {
  return Math.max(state.commitIndex, storedIndexOf(state));
}

export function isFaultyStep(config: PeerConfig, state: State, input: Input): boolean {
  if (state.role !== 'candidate' || state.configurationIndex <= committedIndexOf(state)) {
    return false;
  }
  return modernRaft.step(config, state, input).state.role === 'leader';
}

function faultyStep(config: PeerConfig, state: State, input: Input): Result {
  const { term, log, snapshot } = state;
  const index = committedIndexOf(state);
  const { configuration } = configurationAt(index, log, snapshot, config.bootstrap);
  const elected = modernRaft.step({ ...config, noopOnElection: false }, state, input);
  const copied = inTurn(config, elected.state, (turn) => {
    appendOwn(turn, { term, kind: 'config', configuration });
    sendEntriesToAll(turn);
  });
  return { state: copied.state, effects: [...elected.effects, ...copied.effects] };
}

function step(config: PeerConfig, state: State, input: Input): Result {
  const take = isFaultyStep(config, state, input) ? faultyStep : standardStep;
  return changed<State>(take(config, state, input), { storedIndex: storedIndexOf(state) });
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME);
