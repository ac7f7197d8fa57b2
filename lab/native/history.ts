/**
 * Finds the first wrong answer of a key/value service. Most of the course's tests fail without asking
 * Porcupine, so the history is that of the clerks' calls, which guest/labrpc/clerk.go records.
 */
import { allowedAnswers } from '../../linearizability/allowed.ts';
import { decide, LIMITS } from '../../linearizability/check.ts';
import type { Model, Operation } from '../../linearizability/model/operation.ts';
import { smallest, upTo } from '../../linearizability/smallest.ts';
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
  /** The operations on its key that are needed to show that, with all writes, in the order of their calls. */
  readonly needed: readonly KeyOperation[];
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
  // A refused Put counts too, because it was open until then, and others may have seen its effect.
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

/** One search takes about a second, and so many may follow each other. */
const [SEARCH, MAX_SEARCHES] = [{ ...LIMITS, steps: 2_000_000 }, 16];

export class History {
  private readonly operations = new Map<string, KeyOperation>();
  private position = 0;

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
    let found: Omit<WrongAnswer, 'right' | 'otherKeys'> | null = null;
    // The checker names any key that has a wrong answer, so the history is cut until it has none.
    for (let i = 0; i < MAX_SEARCHES; i++) {
      const result = decide(SERVICE, found ? upTo(all, found.wrong.ended - 1) : all, SEARCH);
      if (result.verdict === 'not-linearizable') {
        const needed = smallest(SERVICE, result.part) as readonly KeyOperation[];
        const answered = needed.filter(({ output }) => output !== undefined);
        found = { needed, wrong: answered.reduce((a, b) => (b.ended > a.ended ? b : a)) };
        continue;
      }
      if (found === null || showsOtherMeaning(found.wrong, all)) return null;
      const { key } = found.wrong.input;
      if (result.verdict === 'unknown' && result.open.includes(key)) return null;
      const part = all.filter(({ input }) => input.key === key);
      const right = allowedAnswers(SERVICE, part, found.wrong).allowed as readonly Answer[];
      const otherKeys = new Set(all.flatMap(({ input }) => (input.key === key ? [] : input.key)));
      return { ...found, right, otherKeys };
    }
    return null;
  }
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
