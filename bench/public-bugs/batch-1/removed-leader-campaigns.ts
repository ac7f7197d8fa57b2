/**
 * logcabin/logcabin#205: a server campaigns whether or not its configuration includes it. A leader
 * that has committed its own removal steps down, times out, and can win again, because its log is
 * up to date. It steps down at its first commit, and the cluster is without a leader once more.
 *
 * Faulty step: the election timer starts a campaign at a server whose removal is committed.
 */
import { isMember } from '../../../raft/log/configuration.ts';
import { isInFirstPart } from '../../../raft/core/timers.ts';
import { beginTurn } from '../../../raft/core/turn.ts';
import { standardRules, type PeerConfig, type RaftState } from '../../../raft/index.ts';
import { ELECTION_TIMER } from '../../../raft/core/timers.ts';
import {
  faultyPeer,
  isTimer,
  modelPeer,
  stepWith,
  type Input,
} from '../../../test/peers/bug-model.ts';

const NAME = 'removed-leader-campaigns';

const alwaysStanding = stepWith({ mayStand: () => true });

export function isFaultyStep(config: PeerConfig, state: RaftState, input: Input): boolean {
  const { role, configuration, configurationIndex, commitIndex } = state;
  if (!isTimer(input, ELECTION_TIMER) || role === 'leader') return false;
  if (isMember(configuration, config.id)) return false;
  // A server that has never received a configuration does not campaign in LogCabin either.
  if (configurationIndex === 0 || configurationIndex > commitIndex) return false;
  return !isInFirstPart(beginTurn(config, standardRules, state));
}

export default faultyPeer(NAME, isFaultyStep, alwaysStanding);
export const control = modelPeer(NAME);
