/**
 * databendlabs/openraft commit d000ee20 (for #1805, 2026-06-26): a leader announces a transfer at
 * once, and the target waits for the leader's entries for up to an election timeout (both in the
 * control too). If they do not arrive, it campaigns all the same. A promoted learner that still lacks
 * its promotion then panics, because it cannot count its own vote. In the model the announcement is
 * a TimeoutNow with an extra field, and a target that catches up gets the usual one.
 *
 * Faulty step: the wait of a target ends before it has caught up, and it campaigns or panics.
 */
import { forgoLease } from '../../../raft/core/lease.ts';
import { sendAsLeader } from '../../../raft/core/persistence.ts';
import { startElection } from '../../../raft/election/candidate.ts';
import { onTransfer } from '../../../raft/election/transfer.ts';
import type { PeerConfig, PeerId, RaftState, TimeoutNow } from '../../../raft/index.ts';
import { isVoter } from '../../../raft/log/configuration.ts';
import {
  changed,
  inTurn,
  isTimer,
  modelPeer,
  received,
  standardStep,
  type Input,
  type Result,
} from '../../../test/peers/bug-model.ts';

const NAME = 'lagging-target-campaigns';

const WAIT_TIMER = 'catch-up';

interface Announcement extends TimeoutNow {
  /** The end of the leader's log. */
  readonly lastIndex?: number;
}

interface State extends RaftState {
  /** The announcement for whose entries this server waits. */
  readonly awaited?: Announcement | undefined;
}

/** Starts a transfer, and announces it to a target that is not known to have caught up. */
function announce(config: PeerConfig, state: State, to: PeerId): Result {
  return inTurn(config, state, (turn) => {
    onTransfer(turn, to);
    const { term, successor, progress, log } = turn.state;
    if (successor !== to || progress?.[to]?.matchIndex === log.lastIndex) return;
    const announcement: Announcement = { type: 'TimeoutNow', term, lastIndex: log.lastIndex };
    forgoLease(turn);
    sendAsLeader(turn, to, announcement);
  });
}

function controlStep(config: PeerConfig, state: State, input: Input): Result {
  if (isTimer(input, WAIT_TIMER))
    return changed<State>({ state, effects: [] }, { awaited: undefined });
  const message: Announcement | undefined = received(input, 'TimeoutNow')?.message;
  if (message?.lastIndex !== undefined) {
    if (message.term !== state.term) return { state, effects: [] };
    const us = config.electionTimeoutMinUs;
    const timer = { type: 'setTimer', timer: WAIT_TIMER, minUs: us, maxUs: us } as const;
    return changed<State>({ state, effects: [timer] }, { awaited: message });
  }
  const result =
    input.type === 'transfer'
      ? announce(config, state, input.to)
      : standardStep(config, state, input);
  const { awaited } = state;
  return awaited === undefined ? result : changed<State>(result, { awaited });
}

export function isFaultyStep(_config: PeerConfig, state: State, input: Input): boolean {
  const { awaited, term, log } = state;
  return isTimer(input, WAIT_TIMER) && awaited?.term === term && log.lastIndex < awaited.lastIndex!;
}

function step(config: PeerConfig, state: State, input: Input): Result {
  if (!isFaultyStep(config, state, input)) return controlStep(config, state, input);
  if (!isVoter(state.configuration, config.id))
    throw new Error('a non-voter cannot count its own vote');
  return inTurn(config, state, (turn) => startElection(turn, true));
}

export default modelPeer(NAME, step);
export const control = modelPeer(NAME, controlStep);
