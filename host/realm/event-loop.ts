/** The timers, immediates and ticks of one server. The host decides when a timer fires. */
import { reportIfMissing } from './missing.ts';
import { requireFunction } from './node-errors.ts';
import { enqueue, origins, reportUnhandled, runJobs } from './promises.ts';
import type { Port } from './realm.ts';
import { refuseInGetter } from '../../lib/values/instances.ts';

export type Callback = (...args: unknown[]) => unknown;

/** Node runs a timer with a longer delay after 1 ms. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** In a browser that lacks this symbol, inside.ts defines it only after these classes. */
const DISPOSE: typeof Symbol.dispose = Symbol.dispose ?? Symbol.for('Symbol.dispose');

/** What `setImmediate` returns. Nothing in a realm depends on whether it keeps the process alive. */
class Handle {
  #hasRef = true;

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [DISPOSE](): void {
    clearImmediate(this as never);
  }
}

/** Node's `Timeout`. It converts to a number that no other timer of the server ever has. */
class Timeout extends Handle {
  readonly #id: number;
  readonly #restart: () => void;

  constructor(id: number, restart: () => void) {
    super();
    this.#id = id;
    this.#restart = restart;
  }

  /** Like `Number(handle)`, which is several times slower. */
  static idOf(handle: unknown): number {
    return handle instanceof Timeout && #id in handle ? handle.#id : Number(handle ?? 0);
  }

  close(): this {
    clearTimeout(this.#id);
    return this;
  }

  refresh(): this {
    this.#restart();
    return this;
  }

  override [DISPOSE](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    return this.#id;
  }
}

/** `call` is the timeout of a call. */
export type TimerKind = 'timeout' | 'interval' | 'call';

interface Timer {
  readonly run: Callback;
  readonly args: readonly unknown[];
  readonly ms: number;
  readonly kind: TimerKind;
  isCleared: boolean;
}

export class EventLoop {
  /** The deadline of the last timer that fired. It is the server's clock if there is no shared one. */
  nowMs = 0;
  /** Passes an error to the listeners of a program's `process`, and returns whether it has any. */
  handleUncaught: ((error: unknown, isRejection: boolean) => boolean) | undefined;
  private readonly port: Port;
  private readonly timers = new Map<number, Timer>();
  private lastId = 0;
  private readonly immediates = new Map<object, () => unknown>();
  private ticks: (() => unknown)[] = [];

  constructor(port: Port) {
    this.port = port;
  }

  /** Runs guest code, and reports an exception to the host. */
  attempt(run: () => unknown): void {
    try {
      run();
    } catch (error) {
      this.uncaught(error);
    }
  }

  /** Ends the run with an error that no code has caught, unless the process listens for such errors. */
  uncaught(error: unknown, isRejection = false): void {
    try {
      if (this.handleUncaught?.(error, isRejection) !== true) this.fail(error);
    } catch (next) {
      this.fail(next);
    }
  }

  private readonly rejected = (reason: unknown): void => this.uncaught(reason, true);

  /** Ends the run with `error`. `hint` is appended to the message of the violation. */
  readonly fail = (error: unknown, hint = '', endsProcess = true): void => {
    reportIfMissing(error);
    const { name, message, stack = '' } = error instanceof Error ? error : new Error(String(error));
    // Reports print a message on one line. That of an assertion has a diff, and a caret below it.
    const text =
      name === 'AssertionError' ? message.replaceAll(/\s*\n[\s^]*/g, ' ').trim() : message;
    this.port.fail({ name, message: text, hint, stack }, endsProcess);
  };

  setTimer(run: Callback, delay: unknown, kind: TimerKind, args: readonly unknown[]): object {
    refuseInGetter();
    requireFunction('callback', run);
    const wanted = Math.max(1, Math.floor(Number(delay) || 0));
    const ms = wanted > MAX_DELAY_MS ? 1 : wanted;
    const id = ++this.lastId;
    const timer = { run, args, ms, kind, isCleared: false };
    this.start(id, timer);
    return new Timeout(id, () => timer.isCleared || this.start(id, timer));
  }

  private start(id: number, timer: Timer): void {
    this.timers.set(id, timer);
    this.port.setTimer(id, timer.ms, timer.kind, timer.run);
  }

  clearTimer(handle: unknown): void {
    const id = Timeout.idOf(handle);
    const timer = this.timers.get(id);
    if (timer === undefined) return;
    timer.isCleared = true;
    this.timers.delete(id);
    this.port.clearTimer(id);
  }

  fire(id: number, nowMs: number): void {
    const timer = this.timers.get(id);
    if (timer === undefined) return;
    this.nowMs = nowMs;
    if (timer.kind === 'interval') this.start(id, timer);
    else this.timers.delete(id);
    const { run, args } = timer;
    run(...args);
  }

  setImmediate(run: () => unknown): object {
    refuseInGetter();
    const handle = new Handle();
    this.immediates.set(handle, run);
    return handle;
  }

  clearImmediate(handle: object): void {
    this.immediates.delete(handle);
  }

  get hasImmediates(): boolean {
    return this.immediates.size > 0;
  }

  /** A callback may cancel later ones. Those that it adds wait for the next turn. */
  runImmediates(): void {
    for (const [handle, run] of Array.from(this.immediates)) {
      if (!this.immediates.delete(handle)) continue;
      this.attempt(run);
      this.drain();
    }
  }

  queueMicrotask(run: () => unknown): void {
    refuseInGetter();
    requireFunction('callback', run);
    enqueue(() => this.attempt(run));
  }

  nextTick(given: () => unknown): void {
    refuseInGetter();
    // Streams and callbacks work in ticks, so a tracer must follow their callers as across an `await`.
    const { tasks } = origins;
    const token = tasks?.attached();
    const run = tasks === undefined ? given : (): unknown => (tasks.resumed(token), given());
    this.ticks.push(run);
  }

  /** Runs what follows a callback: all ticks, then all microtasks, until neither is left. */
  drain(): void {
    do {
      while (this.ticks.length > 0) {
        const { ticks } = this;
        this.ticks = [];
        for (const run of ticks) this.attempt(run);
      }
      runJobs();
    } while (this.ticks.length > 0 || reportUnhandled(this.rejected));
  }
}
