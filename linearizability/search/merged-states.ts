/**
 * The search merges states whose fields are equal. If they may hide content, that can be wrong, and these
 * functions run the model itself to find out.
 */
import { answerText } from '../../lib/values/hidden-content.ts';
import { visibleKey } from '../../lib/values/value-text.ts';
import { statesAfter } from '../model/nondeterministic.ts';
import { isSame, type Model, type Operation } from '../model/operation.ts';

/** A model with `nextStates` may have more. Dropping them can only cause a needless search. */
const MAX_STATES = 32;

/** At most this many states of each list are compared, under at most this many operations. */
const SAMPLE_SIZE = 256;

/** An operation of a linearization, with the merged state that follows it. */
export type Linearized = readonly [operation: Operation, state: unknown];

/** Whether the model gives the recorded answers when it runs along `order`. */
export function acceptsOrder(model: Model, order: readonly Linearized[]): boolean {
  let states: readonly unknown[] = [model.initial];
  for (const [operation, merged] of order) {
    states = states.flatMap((state) => successorsOf(model, state, operation));
    if (states.length > 1) {
      const key = keyOf(merged);
      states = states.filter((each) => keyOf(each) === key).slice(0, MAX_STATES);
    }
  }
  return states.length > 0;
}

/** Returns the states that may follow an operation. There are none if its answer is wrong. */
export function successorsOf(
  model: Model,
  state: unknown,
  operation: Operation,
): readonly unknown[] {
  if (model.nextStates !== undefined) return statesAfter(model, state, operation);
  const { input, output } = operation;
  const [next, answer] = model.apply(state, input);
  if (output !== undefined && !isSame(answer, output)) return [];
  return [model.changes?.(input, output) === false ? state : next];
}

/** Whether a sample of the states in `lists` has two with equal fields that an operation tells apart. */
export function answerDifferently(
  model: Model,
  operations: readonly Operation[],
  lists: readonly (readonly unknown[])[],
): boolean {
  const byCall = new Map(operations.map((each) => [answerText([each.input, each.output]), each]));
  const calls = sampleOf([...byCall.values()]);
  const seen = new Map<string, string>();
  return lists.flatMap(sampleOf).some((state) => {
    const key = keyOf(state);
    const results = calls.map((call) => resultOf(model, state, call)).join();
    return seen.getOrInsert(key, results) !== results;
  });
}

function resultOf(model: Model, state: unknown, operation: Operation): string {
  try {
    if (model.nextStates !== undefined) return keyOf(statesAfter(model, state, operation));
    const [next, answer] = model.apply(state, operation.input);
    return keyOf(next) + answerText(answer, 'all');
  } catch {
    // No order of the history may lead to this call, so the model is free to refuse it.
    return 'refused';
  }
}

export function keyOf(state: unknown): string {
  return visibleKey(state, 'fields').text;
}

/** Picks items at equal distances, including the first and the last. */
function sampleOf<T>(items: readonly T[]): readonly T[] {
  if (items.length <= SAMPLE_SIZE) return items;
  const distance = (items.length - 1) / (SAMPLE_SIZE - 1);
  return Array.from({ length: SAMPLE_SIZE }, (_, at) => items[Math.round(at * distance)]!);
}
