/**
 * A Map or a Set remembers its order of insertion, so each pair of concurrent insertions doubles the states
 * of a search for good. Most models ignore that order, but a queue does not. This sorts the collections in a
 * model's states, and repeats each call on other orders to notice a model that depends on them.
 *
 * It is not for a model with `nextStates`, which may reject an answer in every order but the right one.
 */
import { classesOf } from '../../lib/values/instances.ts';
import { shownText } from '../../lib/values/value-text.ts';
import { isObject, kindOf, partsOf, type Part } from '../../lib/values/values.ts';
import { withMembers } from '../../lib/with-members.ts';
import { isSame, type Model } from '../model/operation.ts';
import { acceptsOrder, keyOf, type Linearized } from './merged-states.ts';

/** Collections below this depth keep their order, which also ends a cycle. */
const MAX_DEPTH = 5;

/** A rejection is confirmed on collections with about this many members in all, the latest inputs first. */
const MAX_TRIED_MEMBERS = 500_000;

type Order = (parts: readonly Part[]) => readonly Part[];

export class OrderBlind {
  readonly model: Model;
  /** Whether some order has changed a result. If so, the results of {@link model} mean nothing. */
  hasFailed = false;
  private readonly given: Model;
  /** The last state in which each input was tried. */
  private readonly states = new Map<unknown, unknown>();

  constructor(given: Model) {
    this.given = given;
    this.model = withMembers(given, {
      initial: arranged(given.initial, sorted),
      apply: (state, input) => {
        this.states.set(input, state);
        return this.apply(state, input, [reversed(rotated(0)), rotated(1)]);
      },
    });
  }

  /** Runs the given model along a linearization that was found without the order. */
  confirmAcceptance(order: readonly Linearized[]): void {
    this.hasFailed ||= !acceptsOrder(this.given, order);
  }

  /**
   * A model may only ask whether some member is at the head, or behind another. So this puts each member in
   * each place, and next to each other member.
   */
  confirmRejection(): void {
    let room = MAX_TRIED_MEMBERS;
    for (const [input, state] of [...this.states].toReversed()) {
      const length = largestSizeIn(state);
      const orders = Array.from({ length }, (_, first) => zigzag(first));
      this.apply(state, input, [...orders, ...orders.map(reversed)]);
      room -= 2 * length * length;
      if (room < 0) return;
    }
  }

  private apply(
    state: unknown,
    input: unknown,
    others: readonly Order[],
  ): readonly [unknown, unknown] {
    const resultIn = (from: unknown): readonly [unknown, unknown] => {
      const [next, answer] = this.given.apply(from, input);
      return [next === from ? state : arranged(next, sorted), answer];
    };
    try {
      const [next, answer] = resultIn(state);
      const key = keyOf(next);
      this.hasFailed ||= others.some((order) => {
        const [other, otherAnswer] = resultIn(arranged(state, order));
        return !isSame(otherAnswer, answer) || (other !== next && keyOf(other) !== key);
      });
      return [next, answer];
    } catch {
      // A model may refuse an order that no history leads to.
      this.hasFailed = true;
      return [state, undefined];
    }
  }
}

/** Returns the size of the largest Map or Set that {@link OrderBlind} would sort, or 0. */
export function largestSizeIn(state: unknown): number {
  let largest = 0;
  arranged(state, (parts) => {
    largest = Math.max(largest, parts.length);
    return parts;
  });
  return largest;
}

function rotated(by: number): Order {
  return (parts) => parts.map((_, at) => parts[(at + by) % parts.length]!);
}

/** A row of a balanced Latin square (Williams, 1949): the members 0, 1, -1, 2, -2 and so on from `first`. */
function zigzag(first: number): Order {
  const placeOf = (at: number): number => first + (at % 2 === 1 ? (at + 1) / 2 : -at / 2);
  return (parts) => parts.map((_, at) => parts.at(placeOf(at) % parts.length)!);
}

function reversed(order: Order): Order {
  return (parts) => order(parts).toReversed();
}

function sorted(parts: readonly Part[]): Part[] {
  const named = parts.map((part) => ({
    part,
    name: isObject(part[0]) ? shownText(part[0]) : String(part[0]),
  }));
  return named.sort((a, b) => (a.name < b.name ? -1 : 1)).map(({ part }) => part);
}

/** Puts the Maps and Sets in plain data into this order. Keys and members keep their identity. */
function arranged(value: unknown, order: Order, depth = 0): unknown {
  if (!isObject(value) || depth > MAX_DEPTH) return value;
  const kind = kindOf(value);
  if (kind === 'bytes' || kind === 'instance' || classesOf(value, kind).length > 0) return value;
  const before = partsOf(value, kind);
  const parts = before.map(([key, child]): Part => [key, arranged(child, order, depth + 1)]);
  if (kind === 'Map' || kind === 'Set') {
    if (Object.keys(value).length > 0) return value;
    return kind === 'Map' ? new Map(order(parts)) : new Set(order(parts).map(([key]) => key));
  }
  // A copy would lose a field that is not among the parts. The only such field of a list is its length.
  const isWhole = Reflect.ownKeys(value).length === parts.length + Number(kind === 'list');
  if (!isWhole || parts.every(([, child], at) => child === before[at]![1])) return value;
  return kind === 'list' ? parts.map(([, child]) => child) : Object.fromEntries(parts);
}
