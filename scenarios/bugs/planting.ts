/** The types of catalogue entries, and wrappers that plant a bug around a correct peer's steps. */
import type { Peer, Effect, Input, PeerConfig, StepResult } from '../../contract/peer.ts';
import { writeEntries } from '../../raft/core/persistence.ts';
import { beginTurn, type Turn } from '../../raft/core/turn.ts';
import { standardRules, type raft, type RaftMessage, type RaftState } from '../../raft/index.ts';
import type { Recipe } from '../recipes/recipes.ts';

/** A bug that the invariants find in its scenario, which is named `bug-NAME`. */
export interface PlantedBug {
  readonly name: string;
  /** What the servers do wrong, in one line. */
  readonly description: string;
  /** The project that had the bug, or the text that warns about it. */
  readonly source: string;
  readonly peer: Peer;
  /** The protocol rule that it breaks, with a citation. */
  readonly rule: string;
  /**
   * An invariant that many failing runs report. It is the first to fail and may be a local one.
   */
  readonly breaks: string;
  /**
   * Any this many consecutive seeds include one that violates `breaks` (measured over 200 seeds
   * with 5 servers).
   */
  readonly seeds: number;
  /** How its runs are generated. Default: chaos. */
  readonly recipe?: Recipe;
  /** A fixed number of servers, for a bug that other cluster sizes do not expose. */
  readonly peers?: number;
}

export type RaftPeer = typeof raft;
export type RaftEffect = Effect<RaftMessage>;
export type RaftInput = Input<RaftMessage>;
type ModernInput = Input<RaftMessage, 'transfer' | 'reconfigure'>;
export type RaftStep = StepResult<RaftState, RaftMessage>;

type Stepping<I> = (config: PeerConfig, state: RaftState, input: I) => RaftStep;

/** Wraps `peer` so that it runs with a modified configuration. */
export function configured(
  peer: RaftPeer,
  changes: (config: PeerConfig) => Partial<PeerConfig>,
): RaftPeer {
  return {
    ...peer,
    init: (config, durable) => peer.init({ ...config, ...changes(config) }, durable),
    step: (config, state, input) => peer.step({ ...config, ...changes(config) }, state, input),
  };
}

/** Wraps `peer` so that its inputs are rewritten first. An input that becomes null is dropped. */
export function rewritingInputs<I extends ModernInput, P extends { step: Stepping<I> }>(
  peer: P & { step: Stepping<I> },
  heard: (input: I, before: RaftState) => I | null,
): P {
  return {
    ...peer,
    step(config: PeerConfig, state: RaftState, input: I): RaftStep {
      const other = heard(input, state);
      return other === null ? { state, effects: [] } : peer.step(config, state, other);
    },
  };
}

/** Wraps `peer` so that each effect of a step is replaced by any number of effects. */
export function rewriting(
  peer: RaftPeer,
  rewritten: (
    effect: RaftEffect,
    before: RaftState,
    input: RaftInput,
  ) => RaftEffect | readonly RaftEffect[],
): RaftPeer {
  return {
    ...peer,
    step(config, before, input): RaftStep {
      const { state, effects } = peer.step(config, before, input);
      return { state, effects: effects.flatMap((effect) => rewritten(effect, before, input)) };
    },
  };
}

/** Extends a step to truncate the log after index `after`, in memory and on disk. */
export function withoutTail(config: PeerConfig, step: RaftStep, after: number): RaftStep {
  return alsoWriting(config, step, (turn) => writeEntries(turn, after, []));
}

/** Extends a step with further writes. */
export function alsoWriting(
  config: PeerConfig,
  { state, effects }: RaftStep,
  write: (turn: Turn) => void,
): RaftStep {
  const turn = beginTurn(config, standardRules, state);
  write(turn);
  return { state: turn.state, effects: [...effects, ...turn.effects] };
}
