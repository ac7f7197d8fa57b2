/**
 * Deep-freezes plain data, so that any later mutation throws. States, messages and entries are shared between past and
 * present, between nodes, disks and the ledger. A peer that mutated one would change the past, and disable every check that
 * compares before with after.
 *
 * Instances keep their private fields, so a value may still share mutable storage internally, as persistent vectors do.
 */
import type { Durable, Input, PeerConfig, PeerMessage, StepResult } from '../../contract/peer.ts';
import { PlacedError } from '../../lib/placed-error.ts';
import { DecoratedPeer } from './decorated-peer.ts';
import { describeThrown, thrownAt } from './thrown.ts';

/** A peer changed what it had returned or been given. */
export class FrozenError extends PlacedError {
  override readonly name = 'FrozenError';
}

/** What JavaScript engines say of it: V8, JavaScriptCore, QuickJS. Some name the field. */
const SAYINGS = [
  /^TypeError: Cannot assign to read only property '(?<field>.+?)' of /,
  /^TypeError: Cannot (?:add|define) property (?<field>.+?), object is not extensible/,
  /^TypeError: Cannot delete property '(?<field>.+?)' of /,
  /^TypeError: '(?<field>.+?)' is read-only/,
  /^TypeError: (?:Attempted to (?:assign to readonly|define) property|object is not extensible)/,
];

/** `error`, or what it means if a frozen value was changed. */
function explained(error: unknown): unknown {
  const text = describeThrown(error);
  const saying = SAYINGS.map((each) => each.exec(text)).find((found) => found !== null);
  if (saying === undefined) return error;
  const field = saying?.groups?.['field'];
  const what = field === undefined ? 'a field' : `the field '${field}'`;
  return new FrozenError(
    `it changed ${what} of a state, message or entry that it had returned or been given; change a copy`,
    thrownAt(error),
  );
}

/**
 * A peer whose arguments and results are frozen, except for states that it may change. What it saves of those is frozen, so
 * that a copy that still shares something with its state throws as well.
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
      throw explained(error);
    }
    if (this.states === 'immutable') deepFreeze(result.state);
    deepFreeze(result.effects);
    return result;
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
