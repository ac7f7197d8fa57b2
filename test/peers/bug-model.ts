/**
 * Helpers for models of publicly reported bugs. A model is a module that wraps a built-in Raft and
 * exports:
 *
 * - `default`: the faulty peer.
 * - `control`: the same peer without the bug.
 * - `isFaultyStep(config, state, input)`: whether the faulty peer, given these arguments of `step`,
 *   takes the faulty step that the module's header names. A bug in `init` exports
 *   `isFaultyInit(config, durable)` instead.
 *
 * The faulty steps are model-labelled, and were written down before the peers were run.
 */
import { saveHardState } from '../../raft/core/persistence.ts';
import { beginTurn, type Turn } from '../../raft/core/turn.ts';
import { createModernRaftPeer, modernRaft, standardRules } from '../../raft/index.ts';
import type {
  Configuration,
  Effect,
  ModernRaftPeer,
  PeerConfig,
  PeerId,
  RaftMessage,
  RaftState,
  Rules,
  StepResult,
} from '../../raft/index.ts';

export type Input = Parameters<ModernRaftPeer['step']>[2];
export type Result<S = RaftState> = StepResult<S, RaftMessage>;

/**
 * A function of the arguments of `step`. A model that keeps state of its own extends `RaftState`
 * with optional fields. The built-in Raft drops them, so the model adds them again with
 * {@link changed} after each step.
 */
export type OfStep<T, S = RaftState> = (config: PeerConfig, state: S, input: Input) => T;

type MessageOf<T> = Extract<RaftMessage, { readonly type: T }>;

/** Returns the `step` of the modern Raft with these rules replaced. */
export function stepWith(replaced: Partial<Rules>): OfStep<Result> {
  const peer = createModernRaftPeer(replaced);
  return (config, state, input) => peer.step(config, state, input);
}

/** The `step` of the modern Raft. */
export const standardStep = stepWith({});

/** Returns the modern Raft under another name, and optionally with another `step`. */
export function modelPeer(name: string, step: OfStep<Result> = standardStep): ModernRaftPeer {
  return { ...modernRaft, name, step };
}

/** Returns the modern Raft, except that it takes `faultyStep` wherever `isFaultyStep` holds. */
export function faultyPeer(
  name: string,
  isFaultyStep: OfStep<boolean>,
  faultyStep: OfStep<Result>,
): ModernRaftPeer {
  return modelPeer(name, (config, state, input) =>
    (isFaultyStep(config, state, input) ? faultyStep : standardStep)(config, state, input),
  );
}

/** Returns the message that `input` delivers, with its sender, if it has this type; else null. */
export function received<T extends RaftMessage['type']>(
  input: Input,
  type: T,
): { readonly from: PeerId; readonly message: MessageOf<T> } | null {
  if (input.type !== 'message' || input.message.type !== type) return null;
  return { from: input.from, message: input.message as MessageOf<T> };
}

/** Whether `input` is the expiry of the timer `name`. */
export function isTimer(input: Input, name: string): boolean {
  return input.type === 'timer' && input.timer === name;
}

/** Returns the messages of this type that a step sends. */
export function sent<T extends RaftMessage['type']>({ effects }: Result, type: T): MessageOf<T>[] {
  return effects.flatMap((effect) =>
    effect.type === 'send' && effect.message.type === type ? [effect.message as MessageOf<T>] : [],
  );
}

/** Returns a step's result with each sent message of this type replaced by `rewrite(message)`. */
export function rewritten<S, T extends RaftMessage['type']>(
  { state, effects }: Result<S>,
  type: T,
  rewrite: (message: MessageOf<T>) => RaftMessage,
): Result<S> {
  const rewriteEffect = (effect: Effect<RaftMessage>): Effect<RaftMessage> =>
    effect.type === 'send' && effect.message.type === type
      ? { ...effect, message: rewrite(effect.message as MessageOf<T>) }
      : effect;
  return { state, effects: effects.map(rewriteEffect) };
}

/** Returns a step's result with these fields of the state replaced or added. */
export function changed<S extends RaftState = RaftState>(
  { state, effects }: Result,
  fields: Partial<S>,
): Result {
  return { state: { ...state, ...fields }, effects };
}

/** Returns the result of a step that rejects the request `id` and does nothing else. */
export function refused(state: RaftState, id: string, leader: PeerId): Result {
  return { state, effects: [{ type: 'requestDropped', id, leader }] };
}

/** Returns the result of a step in which `act` calls handlers of the built-in Raft directly. */
export function inTurn(config: PeerConfig, state: RaftState, act: (turn: Turn) => void): Result {
  const turn = beginTurn(config, standardRules, state);
  act(turn);
  saveHardState(turn);
  return { state: turn.state, effects: turn.effects };
}

/** Whether `id` is the only voter, with no joint change in progress. */
export function isSoleVoter({ voters, outgoing }: Configuration, id: PeerId): boolean {
  return outgoing.length === 0 && voters.length === 1 && voters[0] === id;
}
