/**
 * Finds the first wrong answer of a key/value service. Most of the course's tests fail without asking
 * Porcupine, so the history is that of the clerks' calls, which guest/labrpc/clerk.go records.
 *
 * A `Put` that returned `ErrMaybe` may take effect at any time. No answer is reported if the search is
 * undecided. The history ends once the test sends the service an RPC, calls one of its methods or starts
 * an empty one. Two changes of the state go unseen: a test's assignment to the service's fields, and a
 * call of another method than a handler from a helper outside a test's file.
 */
import { allowedAnswers } from '../../linearizability/allowed.ts';
import { decide, LIMITS, type Verdict } from '../../linearizability/check.ts';
import type { Model, Operation } from '../../linearizability/model/operation.ts';
import { upTo } from '../../linearizability/smallest.ts';
import type { RunEvent } from './types.ts';

/** A call of `Get`, `Put` or `Append`. Its strings are escaped as in Go, without the outer quotes. */
export interface Request {
  readonly method: string;
  readonly key: string;
  /** This is empty for `Get`. */
  readonly value: string;
  /** Since 2025, `Put` has a version. */
  readonly version: string | undefined;
}

/** An answer is a value with its version, or the outcome of a `Put`. Earlier editions have only its start. */
export type Answer = readonly string[];

/** Its `process` is the number that the records give it. */
export type KeyOperation = Operation<Request, Answer>;

export interface WrongAnswer {
  /** The answers before it have an order that explains them, and with it they have none. */
  readonly wrong: KeyOperation;
  /** Some of the answers that would have been right. */
  readonly right: readonly Answer[];
  /** The operations on its key up to its answer, in the order of their calls. */
  readonly operations: readonly KeyOperation[];
  /** The other keys that the clerks have used. */
  readonly otherKeys: ReadonlySet<string>;
}

type State = readonly [value: string, version: number];

export const [OK, REFUSED] = ['OK', 'ErrVersion'];

function apply(state: State, { method, value, version: expected }: Request): [State, Answer] {
  const [old, version] = state;
  if (method === 'Get') return [state, [old, String(version)]];
  if (method === 'Append') return [[old + value, version], [old]];
  if (expected === undefined) return [[value, version], []];
  return expected === String(version) ? [[value, version + 1], [OK]] : [state, [REFUSED]];
}

const SERVICE: Model<State, Request, Answer> = {
  name: "the course's key/value service",
  initial: ['', 0],
  apply,
  nextStates(state, input, output) {
    const [next, right] = apply(state as State, input);
    // The checker itself considers that an open call has no effect, so it need not try a refusal.
    const fits = output?.every((each, i) => each === right[i]) ?? next !== state;
    return fits ? [next] : [];
  },
  exampleAnswers: (state, input) => [apply(state as State, input)[1]],
  part: ({ key }) => key,
  changes: ({ method }) => method !== 'Get',
};

/**
 * Returns what the results of a call say about its key, or undefined if they say nothing. After
 * `ErrMaybe` or another error, a `Put` may take effect at any time.
 */
function answerOf({ method, version }: Request, results: readonly string[]): Answer | undefined {
  if (method === 'Get' && results.length > 1) {
    if (results[2] === 'ErrNoKey') return ['', '0'];
    return results[2] === OK ? results.slice(0, 2) : undefined;
  }
  if (version === undefined || results[0] === OK) return results;
  return results[0] === REFUSED || results[0] === 'ErrNoKey' ? [REFUSED] : undefined;
}

/** All searches of a history share these steps, which take a few seconds at most. */
const [STEPS, STEPS_PER_OPERATION] = [2_000_000, 100];

export class History {
  private readonly operations = new Map<string, KeyOperation>();
  private position = 0;
  /** The steps of all searches so far. */
  private steps = 0;

  /** Ignores the events of other kinds. */
  add({ kind, fields }: RunEvent): void {
    if (kind !== 'ask' && kind !== 'answer') return;
    const [process = '', method = '', ...texts] = fields;
    const at = this.position++;
    if (kind === 'ask') {
      const [key = '', value = '', version] = texts;
      const input = { method, key, value, version };
      this.operations.set(process, {
        process,
        input,
        output: undefined,
        began: at,
        ended: Infinity,
      });
      return;
    }
    const asked = this.operations.get(process)!;
    const output = answerOf(asked.input, texts);
    if (output !== undefined) this.operations.set(process, { ...asked, output, ended: at });
  }

  /** Returns null if there is none, or if the search is undecided. */
  firstWrongAnswer(): WrongAnswer | null {
    const all = [...this.operations.values()];
    const budget = STEPS + STEPS_PER_OPERATION * all.length;
    const search: Search = (some) => {
      const result = decide(SERVICE, some, { ...LIMITS, steps: budget - this.steps });
      this.steps += result.steps;
      return result;
    };
    let wrong: KeyOperation | null = null;
    // The checker names any key that has a wrong answer, so the history is cut until it has none.
    for (let result = search(all); result.verdict === 'not-linearizable';) {
      const earlier = firstUnexplained(result.part.operations as KeyOperation[], search);
      if (earlier === null) break;
      wrong = earlier;
      result = search(upTo(all, wrong.ended - 1));
    }
    if (wrong === null || showsOtherMeaning(wrong, all)) return null;
    const { key } = wrong.input;
    const part = all.filter(({ input }) => input.key === key);
    return {
      wrong,
      right: allowedAnswers(SERVICE, part, wrong).allowed as readonly Answer[],
      operations: upTo(part, wrong.ended) as readonly KeyOperation[],
      otherKeys: new Set(all.flatMap(({ input }) => (input.key === key ? [] : input.key))),
    };
  }
}

type Search = (operations: readonly Operation[]) => Verdict;

/** Bisects the answers of `part`, which is not linearizable. Returns null if a search is undecided. */
function firstUnexplained(part: readonly KeyOperation[], search: Search): KeyOperation | null {
  const answered = part.filter(({ output }) => output).sort((a, b) => a.ended - b.ended);
  let [low, high] = [0, answered.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    const { verdict } = search(upTo(part, answered[middle]!.ended));
    if (verdict === 'unknown') return null;
    if (verdict === 'linearizable') low = middle + 1;
    else high = middle;
  }
  return answered[high]!;
}

/**
 * A clerk may have the course's form and another meaning: its Append may return the new value, or an
 * unused key may have a default. If the first such answer already differs, that is likelier than a bug.
 */
function showsOtherMeaning(wrong: KeyOperation, all: readonly KeyOperation[]): boolean {
  const { method, key } = wrong.input;
  const others = all.filter(
    ({ process, began }) => process !== wrong.process && began < wrong.ended,
  );
  const isFirst = !others.some(
    ({ input, ended }) => input.method === method && ended < wrong.ended,
  );
  return isFirst && (method === 'Append' || !others.some(({ input }) => input.key === key));
}
