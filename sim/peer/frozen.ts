/**
 * Strict mode: deep-freezes the data that crosses the peer interface, so that mutating it throws.
 * States, messages and entries are shared between checkpoints, nodes, disks and the ledger. A peer
 * that mutated one would rewrite history and defeat every before-and-after check.
 *
 * Freezing does not affect private fields, so a value such as a persistent vector can still share
 * mutable storage internally.
 */
import type { Durable, Input, PeerConfig, PeerMessage, StepResult } from '../../contract/peer.ts';
import { PlacedError } from '../../lib/source-locations.ts';
import { DecoratedPeer } from './decorated-peer.ts';
import { describeThrown, thrownAt } from './thrown.ts';

/** Thrown when a peer mutates a value that it returned or received. */
export class FrozenError extends PlacedError {
  override readonly name = 'FrozenError';
}

/** How V8, JavaScriptCore and QuickJS report a write to a frozen object. Some name the field. */
const ENGINE_MESSAGES = [
  /^TypeError: Cannot assign to read only property '(?<field>.+?)' of /,
  /^TypeError: Cannot (?:add|define) property (?<field>.+?), object is not extensible/,
  /^TypeError: Cannot delete property '(?<field>.+?)' of /,
  /^TypeError: '(?<field>.+?)' is read-only/,
  /^TypeError: (?:Attempted to (?:assign to readonly|define) property|object is not extensible)/,
];

/** Converts a write to a frozen object into a FrozenError, and returns other errors as they are. */
function explainFrozenError(error: unknown): unknown {
  const text = describeThrown(error);
  const match = ENGINE_MESSAGES.map((each) => each.exec(text)).find((found) => found !== null);
  if (match === undefined) return error;
  const field = match?.groups?.['field'];
  const what = field === undefined ? 'a field' : `the field '${field}'`;
  return new FrozenError(
    `it changed ${what} of a state, message or entry that it had returned or been given; change a copy`,
    thrownAt(error),
  );
}

/**
 * Freezes a peer's arguments and results, except for mutable states. The saved copy of a mutable
 * state is frozen, which catches a `save` that shares data with the live state.
 */
export class FrozenPeer<S, M extends PeerMessage> extends DecoratedPeer<S, M> {
  override init(config: PeerConfig, durable: Durable, incarnation?: number): StepResult<S, M> {
    deepFreeze(config);
    deepFreeze(durable);
    return this.frozen(() => this.peer.init(config, durable, incarnation));
  }

  override step(config: PeerConfig, state: S, input: Input<M>): StepResult<S, M> {
    deepFreeze(input);
    return this.frozen(() => this.peer.step(config, state, input));
  }

  override save(state: S): unknown {
    const saved = this.peer.save(state);
    deepFreeze(saved);
    return saved;
  }

  private frozen(call: () => StepResult<S, M>): StepResult<S, M> {
    let result: StepResult<S, M>;
    try {
      result = call();
    } catch (error) {
      throw explainFrozenError(error);
    }
    if (this.states === 'immutable') freezeState(result.state);
    deepFreeze(result.effects);
    return result;
  }
}

/** Some objects refuse to be frozen, such as the global object in the state of a hosted class. */
function freezeState(state: unknown): void {
  try {
    deepFreeze(state);
  } catch (error) {
    throw new FrozenError(
      `its state cannot be frozen (${describeThrown(error)}); declare states: 'mutable', or, if it wraps another peer, copy all the members of that peer with { ...peer }`,
      '',
    );
  }
}

function deepFreeze(value: unknown): void {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return;
  // Typed arrays cannot be frozen.
  if (ArrayBuffer.isView(value)) return;
  Object.freeze(value);
  // Most values in a state are numbers.
  for (const item of Object.values<unknown>(value as Readonly<Record<string, unknown>>)) {
    if (typeof item === 'object' && item !== null) deepFreeze(item);
  }
}
