/**
 * A turn is a step in progress: the next state and the effects requested so far. Every handler in
 * raft/ takes the turn as its first argument and modifies nothing else.
 */
import type { Effect, PeerConfig, PeerId, StepResult } from '../../contract/peer.ts';
import type { RaftMessage } from '../messages/messages.ts';
import { assert } from './assert.ts';
import type { Extensions } from './extensions.ts';
import type { Progress } from './progress.ts';
import type { Rules } from './rules.ts';
import { draft, type Draft, type RaftState } from './state.ts';

export interface Turn extends StepResult<RaftState, RaftMessage> {
  readonly config: PeerConfig;
  readonly rules: Rules;
  readonly extensions: Extensions;
  readonly state: Draft;
  readonly effects: Effect<RaftMessage>[];
  /** Term and vote as last written or issued for writing. */
  saved: { readonly term: number; readonly votedFor: PeerId };
  /** This turn's private copy of the progress table, made on the first change. */
  ownProgress: (Progress | null)[] | null;
  electionTimerSet: boolean;
}

export function beginTurn(config: PeerConfig, rules: Rules, state: RaftState): Turn {
  return {
    config,
    rules,
    extensions: rules.extensionsOf(config),
    state: draft(state),
    effects: [],
    saved: state,
    ownProgress: null,
    electionTimerSet: false,
  };
}

/**
 * Whether a server must track its leader's liveness. If so, it supports no other candidate for at
 * least the minimum election timeout after hearing from the leader.
 */
export function tracksLeader({ extensions }: Turn): boolean {
  return extensions.preVote || extensions.checkQuorum || extensions.leaseReads;
}

/** Returns a leader's progress for `peer`; null if we are not leader or it is not a member. */
export function progressOf(turn: Turn, peer: PeerId): Progress | null {
  const { progress, role } = turn.state;
  if (progress === null) return null;
  assert(role === 'leader', 'Raft figure 2: nextIndex and matchIndex are state on leaders');
  return progress[peer] ?? null;
}

/** Replaces a leader's progress for `peer`. */
export function setProgress(turn: Turn, peer: PeerId, progress: Progress): void {
  const { state } = turn;
  if (state.progress === null) return;
  if (turn.ownProgress === null || turn.ownProgress !== state.progress) {
    turn.ownProgress = state.progress.slice();
    state.progress = turn.ownProgress;
  }
  turn.ownProgress[peer] = progress;
}
