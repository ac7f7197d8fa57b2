/**
 * One step under way: the state being built, and the effects asked for so far. Every handler of raft/ takes the
 * turn first and changes nothing else.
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
  /** The leader's book-keeping, once this turn has a copy of its own. */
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
 * Whether a server must know if its leader is alive: for at least the shortest election timeout after it heard from one, it
 * supports nobody else.
 */
export function mindsLeader({ extensions }: Turn): boolean {
  return extensions.preVote || extensions.checkQuorum || extensions.leaseReads;
}

/** What this leader knows of a peer; `null` for anybody else. */
export function progressOf(turn: Turn, peer: PeerId): Progress | null {
  const { progress, role } = turn.state;
  if (progress === null) return null;
  assert(role === 'leader', 'Raft figure 2: nextIndex and matchIndex are state on leaders');
  return progress[peer] ?? null;
}

/** Replaces what the leader knows of one peer. */
export function setProgress(turn: Turn, peer: PeerId, progress: Progress): void {
  const { state } = turn;
  if (state.progress === null) return;
  if (turn.ownProgress === null || turn.ownProgress !== state.progress) {
    turn.ownProgress = state.progress.slice();
    state.progress = turn.ownProgress;
  }
  turn.ownProgress[peer] = progress;
}
