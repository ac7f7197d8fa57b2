/**
 * Promises whose reactions run when the caller says so. A step of the peer contract is synchronous,
 * and cannot wait for JavaScript's own microtasks. A TypeScript solution is therefore transpiled a
 * second time, with its `async` functions built on this class.
 */

import { STEP_PROMISE } from '../../lib/node/step-promise-key.ts';

type Settle = (value: unknown) => void;

/** Null outside a step, as while the module loads. The class then behaves like `Promise`. */
let jobs: (() => void)[] | null = null;
const unhandled = new Map<StepPromise, unknown>();

function enqueue(job: () => void): void {
  if (jobs === null) queueMicrotask(job);
  else jobs.push(job);
}

export class StepPromise {
  #state: 'pending' | 'fulfilled' | 'rejected' = 'pending';
  #value: unknown;
  #reactions: (() => void)[] = [];

  constructor(executor: (resolve: Settle, reject: Settle) => void) {
    this.#follow(executor);
  }

  static resolve(value?: unknown): StepPromise {
    return value instanceof StepPromise ? value : new StepPromise((resolve) => resolve(value));
  }

  static reject(reason: unknown): StepPromise {
    return new StepPromise((_, reject) => reject(reason));
  }

  // oxlint-disable-next-line unicorn/no-thenable -- it is a promise
  then(onValue?: unknown, onError?: unknown): StepPromise {
    unhandled.delete(this);
    return new StepPromise((resolve, reject) => {
      const react = (): void => {
        const isFulfilled = this.#state === 'fulfilled';
        const handler = isFulfilled ? onValue : onError;
        try {
          if (typeof handler === 'function') resolve(handler(this.#value));
          else (isFulfilled ? resolve : reject)(this.#value);
        } catch (error) {
          reject(error);
        }
      };
      if (this.#state === 'pending') this.#reactions.push(react);
      else enqueue(react);
    });
  }

  /** Only the first outcome that `executor` reports counts. */
  #follow(executor: (resolve: Settle, reject: Settle) => void): void {
    let isDecided = false;
    const once =
      (settle: Settle): Settle =>
      (value) => {
        if (isDecided) return;
        isDecided = true;
        settle(value);
      };
    const reject = once((reason) => this.#settle('rejected', reason));
    try {
      executor(
        once((value) => this.#resolve(value)),
        reject,
      );
    } catch (error) {
      reject(error);
    }
  }

  #resolve(value: unknown): void {
    if (value instanceof Promise && jobs !== null) {
      const text =
        "awaited a promise of Node's own; await only calls, env.sleep, applyCh and your own promises";
      return this.#settle('rejected', new TypeError(text));
    }
    const then: unknown = typeof value === 'object' && value !== null && Reflect.get(value, 'then');
    if (typeof then !== 'function') return this.#settle('fulfilled', value);
    enqueue(() => this.#follow((resolve, reject) => then.call(value, resolve, reject)));
  }

  #settle(state: 'fulfilled' | 'rejected', value: unknown): void {
    this.#state = state;
    this.#value = value;
    if (state === 'rejected' && this.#reactions.length === 0) unhandled.set(this, value);
    for (const react of this.#reactions.splice(0)) enqueue(react);
  }
}

// The language defines these in terms of `then` and the constructor, so they work for any class.
for (const name of ['all', 'allSettled', 'any', 'race', 'withResolvers', 'try'])
  Reflect.set(StepPromise, name, Reflect.get(Promise, name));
for (const name of ['catch', 'finally'])
  Reflect.set(StepPromise.prototype, name, Reflect.get(Promise.prototype, name));
Object.defineProperty(StepPromise, Symbol.species, { value: StepPromise });

Reflect.set(globalThis, Symbol.for(STEP_PROMISE), StepPromise);

/** Bounds a step whose tasks keep waking each other. */
const MAX_JOBS = 10_000_000;

/** Calls `code`, and then all reactions that follow. Throws the reason of an unhandled rejection. */
export function runJobs(code: () => void): void {
  jobs = [];
  unhandled.clear();
  try {
    code();
    for (let count = 0; jobs.length > 0;) {
      const batch: readonly (() => void)[] = jobs;
      jobs = [];
      for (const job of batch) job();
      count += batch.length;
      if (count > MAX_JOBS)
        throw new Error('a loop awaits without ever waiting for env.sleep or a call');
    }
    for (const reason of unhandled.values()) throw reason;
  } finally {
    jobs = null;
  }
}
