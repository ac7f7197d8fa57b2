/** Worker threads, and what it means that one of them gives up. */
import { Piscina } from 'piscina';
import { workerUrl } from '../../project/config/library.ts';
import { unpack, strayError, type Delivery } from './errors.ts';
import { lookAt, newDesk, type Desk } from '../watchdog/status.ts';
import { WorkerLost, keepVigil, type Loss } from '../watchdog/watchdog.ts';

const WORKER_HEAP_MB = 2_048;

export interface Threads<T, R> {
  /**
   * Performs a task on a free thread; `source` says in errors what it is about. Rejects with {@link WorkerLost} if it never
   * comes back or takes too much memory, which says nothing about any property, and with RaftSimErrors that it ended in.
   */
  perform(task: T, source: string): Promise<R>;
  /** Stops all threads at once, whatever they are doing. */
  destroy(): Promise<void>;
}

/** Threads that perform their tasks as the entry of workers does, kinds/worker.ts. */
export function createThreads<T, R>(count: number): Threads<T, R> {
  const threads = new Piscina<AtDesk<T>, Delivery<R>>({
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

/** A task as it crosses to a worker. */
export interface AtDesk<T> {
  readonly task: T;
  readonly desk: Desk;
}

async function perform<T, R>(
  threads: Piscina<AtDesk<T>, Delivery<R>>,
  task: T,
  source: string,
): Promise<R> {
  const desk = newDesk();
  const abort = new AbortController();
  let loss: Loss | null = null;
  const endVigil = keepVigil(desk, (found) => {
    loss = found;
    // This ends the worker; the pool starts another one.
    abort.abort();
  });
  try {
    return unpack(await threads.run({ task, desk }, { signal: abort.signal }));
  } catch (error) {
    if (isOutOfMemory(error)) loss ??= { stuckMs: null, where: null };
    if (loss !== null) throw new WorkerLost(source, lookAt(desk).run, loss);
    throw strayError(error, source) ?? error;
  } finally {
    endVigil();
  }
}

function isOutOfMemory(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
}
