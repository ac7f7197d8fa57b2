/** What the catalogue says of a planted bug: what is wrong, where it happened, and what finds it at which cost. */
import type { Peer, Effect, Input, PeerConfig, StepResult } from '../../contract/peer.ts';
import { writeEntries } from '../../raft/core/persistence.ts';
import { beginTurn, type Turn } from '../../raft/core/turn.ts';
import {
  FLUSH_TIMER,
  standardRules,
  type raft,
  type RaftMessage,
  type RaftState,
} from '../../raft/index.ts';
import type { Recipe } from '../recipes/recipes.ts';

interface Mistake {
  readonly name: string;
  /** What the servers do wrong, in one line. */
  readonly description: string;
  /** Where it happened, or who warns of it. */
  readonly source: string;
  readonly peer: Peer;
}

/** A bug that the invariants find in runs of a scenario of its own, which is called `bug-` and its name. */
export interface PlantedBug extends Mistake {
  /** The rule of the paper that it breaks, with its place there. */
  readonly rule: string;
  /** The property that most of its runs are reported for: the first to break, which may be a local one. */
  readonly breaks: string;
  /** Any so many seeds in a row hold one with which that property breaks, as far as was tried (200 seeds, 5 servers). */
  readonly seeds: number;
  /** How its runs are drawn; left out: as in chaos. */
  readonly recipe?: Recipe;
  /** Its runs have so many servers, whatever is asked for, since other sizes do not show it. */
  readonly peers?: number;
  /** What finds it in the lab, if anything is known to. */
  readonly lab?: LabFinding;
}

/** A bug for the tests of the lab alone: another one of the catalogue shows the simulator more, or it breaks no property. */
export interface LabBug extends Mistake {
  readonly lab: LabFinding;
}

export type CatalogueEntry = PlantedBug | LabBug;

/** The tests of the 6.824 lab that a bug makes fail, by their own checks. */
export interface LabFinding {
  /** Those that are there for such a bug; others may fail as well. */
  readonly tests: readonly `Test${string}2${'A' | 'B' | 'C' | 'D'}`[];
  /** Any so many seeds in a row hold one with which the test fails, as far as that was tried (60 seeds). */
  readonly seeds: number;
  /** What the invariants find broken in the same runs, no later than the test; empty: nothing. */
  readonly properties: readonly string[];
  /** Who runs there, if the lab's network hardly ever leads to where the bug alone shows. */
  readonly peer?: Peer;
}

/** Ways to plant a bug for which no rule is at fault: around the steps of a correct peer. */

export type RaftPeer = typeof raft;
export type RaftEffect = Effect<RaftMessage>;
export type RaftInput = Input<RaftMessage>;
type ModernInput = Input<RaftMessage, 'transfer' | 'reconfigure'>;
export type RaftStep = StepResult<RaftState, RaftMessage>;

type Stepping<I> = (config: PeerConfig, state: RaftState, input: I) => RaftStep;

/** `peer` with another configuration than it is given. */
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

/** `peer`, to which its inputs read otherwise than they are; it never hears of those that become null. */
export function hearing<I extends ModernInput, P extends { step: Stepping<I> }>(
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

/** `peer` that asks for other effects in its steps: each becomes one or several, or none. */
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

/** `peer` that does not send what it is offered before the next heartbeat is answered. No bug: it gives others time. */
export function sendingWithHeartbeats(peer: RaftPeer): RaftPeer {
  return rewriting(peer, (effect) =>
    effect.type === 'setTimer' && effect.timer === FLUSH_TIMER ? [] : effect,
  );
}

/** A step that also cuts the log behind index `after`, in memory and on disk. */
export function withoutTail(config: PeerConfig, step: RaftStep, after: number): RaftStep {
  return alsoWriting(config, step, (turn) => writeEntries(turn, after, []));
}

/** A step with more writes behind its own. */
export function alsoWriting(
  config: PeerConfig,
  { state, effects }: RaftStep,
  write: (turn: Turn) => void,
): RaftStep {
  const turn = beginTurn(config, standardRules, state);
  write(turn);
  return { state: turn.state, effects: [...effects, ...turn.effects] };
}
