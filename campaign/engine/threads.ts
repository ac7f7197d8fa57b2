/** The pool of worker threads, each under a watchdog. */
import { Piscina } from 'piscina';
import { workerUrl } from '../../project/config/library.ts';
import { unpack, strayError, type Delivery } from './errors.ts';
import { createStatus, readStatus, type WorkerStatus } from '../watchdog/status.ts';
import { startWatchdog, WorkerLost, type Loss } from '../watchdog/watchdog.ts';

const WORKER_HEAP_MB = 2_048;

export interface Threads<T> {
  /**
   * Performs a task on a free thread. `source` names the task in errors. Rejects with {@link
   * WorkerLost} if the task hangs or runs out of memory, which is not a violation, and with any
   * RaftSimError that the task throws.
   */
  perform<R>(task: T, source: string): Promise<R>;
  /** Terminates all threads immediately. */
  destroy(): Promise<void>;
}

/** Starts `count` threads that run kinds/worker.ts. */
export function createThreads<T>(count: number): Threads<T> {
  const threads = new Piscina<WatchedTask<T>, Delivery<unknown>>({
    filename: workerUrl(),
    minThreads: count,
    maxThreads: count,
    resourceLimits: { maxOldGenerationSizeMb: WORKER_HEAP_MB },
  });
  return {
    perform: (task, source) => perform(threads, task, source),
    destroy: () => threads.destroy(),
  };
}

/** The message that a worker receives. */
export interface WatchedTask<T> {
  readonly task: T;
  readonly status: WorkerStatus;
}

async function perform<T, R>(
  threads: Piscina<WatchedTask<T>, Delivery<unknown>>,
  task: T,
  source: string,
): Promise<R> {
  const status = createStatus();
  const abort = new AbortController();
  let loss: Loss | null = null;
  const stopWatchdog = startWatchdog(status, (found) => {
    loss = found;
    // This terminates the worker, and the pool starts another.
    abort.abort();
  });
  try {
    return unpack(await threads.run({ task, status }, { signal: abort.signal })) as R;
  } catch (error) {
    if (isOutOfMemory(error)) loss ??= { stuckMs: null, location: null };
    if (loss !== null) throw new WorkerLost(source, readStatus(status).run, loss);
    throw strayError(error, source) ?? error;
  } finally {
    stopWatchdog();
  }
}

function isOutOfMemory(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
}
