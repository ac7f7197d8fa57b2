/** Whether a history is linearizable: the verdict, part by part. */
import type { Model, Operation } from './model/operation.ts';
import { Search } from './search/search.ts';
import { argumentsOf } from '../lib/arguments.ts';

/** Operations of one part of the object, in the order of their beginnings. */
export interface Part {
  /** Its name, such as a key; empty if the object has no parts. */
  readonly name: string;
  readonly operations: readonly Operation[];
}

export interface Limits {
  /** Steps of all searches together. */
  readonly steps: number;
  /** Places that all searches together may remember: the memory that they need. */
  readonly places: number;
  /** Memory for the states of the object, roughly: each order may leave another one. Default: half a gigabyte. */
  readonly stateBytes?: number;
}

export type Verdict =
  | { readonly verdict: 'linearizable'; readonly steps: number }
  /** `part` is one that is not; there may be others. */
  | { readonly verdict: 'not-linearizable'; readonly part: Part; readonly steps: number }
  /** Nothing was found within the limits; `open` are the parts that may be either. */
  | { readonly verdict: 'unknown'; readonly open: readonly string[]; readonly steps: number };

/** Some ten seconds and half a gigabyte. */
export const LIMITS: Limits = { steps: 20_000_000, places: 10_000_000 };

const STATE_BYTES = 500_000_000;

/** A part gets so many steps before it is the next one's turn: one that is hard must not keep others from being judged. */
const TURN = 1_024;

/**
 * Judges a history. The time that it takes grows exponentially with the number of operations that overlap, hence the limits.
 *
 * @example
 * const history = [
 *   { process: 'a', input: { f: 'write', value: 1 }, output: null, began: 0, ended: 1 },
 *   { process: 'b', input: { f: 'read' }, output: null, began: 2, ended: 3 },
 * ];
 * check(register, history).verdict; // 'not-linearizable'
 */
export function check<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  limits: Limits = LIMITS,
): Verdict {
  argumentsOf('check')
    .object('model', model, 'apply')
    .list('history', history)
    .object('limits', limits);
  const plain = model as Model;
  let steps = 0;
  let places = 0;
  let bytesLeft = limits.stateBytes ?? STATE_BYTES;
  let open: { readonly part: Part; readonly search: Search }[] = [];
  for (const part of partsOf(plain, history)) {
    const known = plain.judge?.(part.operations) ?? null;
    if (known === false) return { verdict: 'not-linearizable', part, steps };
    if (known === null) open.push({ part, search: new Search(plain, part.operations) });
  }
  while (open.length > 0) {
    const left: typeof open = [];
    for (const each of open) {
      const { part, search } = each;
      const { remembered: before, stateBytes } = search;
      const outcome = search.advance(TURN);
      steps += TURN;
      places += search.remembered - before;
      if (outcome === false) return { verdict: 'not-linearizable', part, steps };
      if (outcome === null) left.push(each);
      else places -= search.remembered;
      bytesLeft += stateBytes - (outcome === null ? search.stateBytes : 0);
      if (steps >= limits.steps || bytesLeft <= 0 || places >= limits.places) {
        const names = open.map(({ part: { name } }) => name);
        return { verdict: 'unknown', open: names, steps };
      }
    }
    open = left;
  }
  return { verdict: 'linearizable', steps };
}

/** The parts of a history in the order in which they were first used, without what says nothing. */
export function partsOf(model: Model, history: readonly Operation[]): readonly Part[] {
  const parts = new Map<string, Operation[]>();
  for (const operation of history) {
    const { input, output } = operation;
    if (output === undefined && model.changes?.(input, output) === false) continue;
    const name = model.part?.(input) ?? '';
    const part = parts.get(name);
    if (part === undefined) parts.set(name, [operation]);
    else part.push(operation);
  }
  return [...parts].map(([name, operations]) => ({ name, operations: inOrder(operations) }));
}

/** By their beginnings, as most histories are. */
function inOrder(operations: readonly Operation[]): readonly Operation[] {
  const isSorted = operations.every(({ began }, i) => i === 0 || operations[i - 1]!.began < began);
  return isSorted ? operations : operations.toSorted((a, b) => a.began - b.began);
}
