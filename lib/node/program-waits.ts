/**
 * What all threads of this process know about their waits for external programs. A thread that
 * waits is blocked in a system call, where no message, inspector or `terminate()` reaches it.
 */
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const KEY = 'raft-sim program waits';
const MAX_INT32 = 2 ** 31 - 1;

// The explorer's page may load this module, and has neither these threads nor shared memory.
const HAS_THREADS = typeof process !== 'undefined';
const Memory = HAS_THREADS ? SharedArrayBuffer : ArrayBuffer;

// Threads inherit the environment data of the thread that starts them.
const inherited = HAS_THREADS ? (getEnvironmentData(KEY) as Int32Array | undefined) : undefined;
const cells = inherited ?? new Int32Array(new Memory(12));
if (HAS_THREADS) setEnvironmentData(KEY, cells);

/** The timeout that the command line gives, in milliseconds; 0 if it gives none. */
const patience = cells.subarray(0, 1);

/**
 * One counter, which advances while some thread waits for a program. Such a wait has its own
 * timeout, so a watchdog must count it as progress.
 */
export const programWaitTicks = cells.subarray(1, 2);

/** Overrides the timeouts of all programs. 0 waits forever, and undefined restores their own. */
export function setProgramPatience(ms: number | undefined): void {
  patience[0] = ms === undefined ? 0 : Math.min(Math.ceil(ms) || MAX_INT32, MAX_INT32);
}

/** The timeout that overrides those of all programs, in milliseconds; undefined if none does. */
export function programPatienceMs(): number | undefined {
  return patience[0] || undefined;
}

/** The number of threads that are in {@link withoutStepTimeout}. */
const untimed = cells.subarray(2, 3);

/** Runs a blocking `action` that is no step of a peer, such as a build, however long it takes. */
export function withoutStepTimeout<T>(action: () => T): T {
  Atomics.add(untimed, 0, 1);
  try {
    return action();
  } finally {
    Atomics.sub(untimed, 0, 1);
    Atomics.add(programWaitTicks, 0, 1);
  }
}

/** Whether some thread is in {@link withoutStepTimeout}. */
export function isStepTimeoutSuspended(): boolean {
  return Atomics.load(untimed, 0) > 0;
}

/** Whether a thread may be bound to the CPU of its programs; see host/process/cpu-binding.ts. */
export const BINDING = { forbidden: 0, allowed: 1, bound: 2 } as const;

/** This thread's value of {@link BINDING}, which its supervisor shares. */
export const bindingState = new Int32Array(new Memory(4));

let unbind = (): void => {};

/** Sets the function that ends a binding and forbids another. It must block until it has. */
export function onUnbind(action: () => void): void {
  unbind = action;
}

/** Lets this thread be bound from now on. Only for a thread that does nothing but simulate. */
export function allowBinding(): void {
  Atomics.compareExchange(bindingState, 0, BINDING.forbidden, BINDING.allowed);
}

/**
 * Lets this thread be bound while the synchronous `action` runs. New threads and processes would
 * inherit the binding, so `action` must start none but the programs of a peer.
 */
export function withBinding<T>(action: () => T): T {
  if (Atomics.load(bindingState, 0) !== BINDING.forbidden) return action();
  allowBinding();
  try {
    return action();
  } finally {
    const last = Atomics.compareExchange(bindingState, 0, BINDING.allowed, BINDING.forbidden);
    if (last === BINDING.bound) unbind();
  }
}
