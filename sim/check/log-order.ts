/**
 * Tests whether a model with `nextStates` accepts the operations in the order of the log. If it does,
 * that order is a linearization, and no search is needed.
 */
import type { Model, Operation } from '../../contract/index.ts';
import { visibleKey } from '../../lib/values/value-text.ts';
import { statesAfter } from '../../linearizability/model/nondeterministic.ts';

/** Further states are dropped, as are those with the fields of another. That can only cause a needless search. */
const MAX_STATES = 32;

interface Placed {
  /** Identifies the operation. */
  readonly id: number;
  /** The index of its entry; for a read, the last index that it follows. */
  readonly index: number;
  readonly operation: Operation;
  /** The states that may follow it. */
  readonly states: readonly unknown[];
}

export class LogOrder {
  private readonly model: Model;
  private readonly parts = new Map<string, Placed[]>();

  constructor(model: Model) {
    this.model = model;
  }

  get isAccepted(): boolean {
    return [...this.parts.values()].every((order) => order.at(-1)!.states.length > 0);
  }

  /** Adds an operation after all others at `index`, or updates the one with this id. */
  place(id: number, index: number, operation: Operation): void {
    const { model, parts } = this;
    const part = model.part?.(operation.input) ?? '';
    const order = parts.get(part) ?? [];
    parts.set(part, order);
    const old = order.findLastIndex((each) => each.id === id);
    const stays = old >= 0 && order.splice(old, 1)[0]!.index === index;
    const place = stays ? old : order.findLastIndex((each) => each.index <= index) + 1;
    order.splice(place, 0, { id, index, operation, states: [] });
    for (let at = old < 0 ? place : Math.min(old, place); at < order.length; at++) {
      const placed = order[at]!;
      const states = this.after(order[at - 1]?.states ?? [model.initial], placed.operation);
      order[at] = { ...placed, states };
    }
  }

  private after(before: readonly unknown[], operation: Operation): readonly unknown[] {
    const states = before.flatMap((state) => statesAfter(this.model, state, operation));
    // An operation without an answer need not take effect.
    if (operation.output === undefined) states.push(...before);
    if (states.length < 2) return states;
    return [...new Map(states.map((each) => [visibleKey(each).text, each])).values()].slice(
      0,
      MAX_STATES,
    );
  }

  clone(): LogOrder {
    const copy = new LogOrder(this.model);
    for (const [part, order] of this.parts) copy.parts.set(part, order.slice());
    return copy;
  }
}
