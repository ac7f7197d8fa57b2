/**
 * Replaces `Promise` with a subclass that tracks unhandled rejections. Node reports them only when
 * its event loop turns, long after the step and without naming a server. The guest's async
 * functions are transpiled to use this class.
 */
const Native = Promise;

/** Rejected promises without a handler, and their reasons. */
const unhandled = new Map<Promise<unknown>, unknown>();
/** True while the tracking handler is attached, which does not count as handling. */
let isWatching = false;

class TrackedPromise<T> extends Native<T> {
  static override get [Symbol.species](): PromiseConstructor {
    return isWatching ? Native : TrackedPromise;
  }

  #isHandled = false;

  constructor(start: ConstructorParameters<typeof Native<T>>[0]) {
    super(start);
    isWatching = true;
    void super.then(undefined, (reason: unknown) => {
      if (!this.#isHandled) unhandled.set(this, reason);
    });
    isWatching = false;
  }

  // oxlint-disable-next-line unicorn/no-thenable -- it is a promise
  override then<A = T, B = never>(
    done?: ((value: T) => A | PromiseLike<A>) | null,
    failed?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.#isHandled = true;
    unhandled.delete(this);
    return super.then(done, failed);
  }
}

globalThis.Promise = TrackedPromise;

/** Returns and clears the reasons of unhandled rejections. */
export function takeUnhandled(): unknown[] {
  const reasons = [...unhandled.values()];
  unhandled.clear();
  return reasons;
}
