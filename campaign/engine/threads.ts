/** The pool of worker threads, each under a watchdog. */
import { setMaxListeners } from 'node:events';
import { Piscina } from 'piscina';
import { workerUrl } from '../../lib/node/library.ts';
import { unpack, strayError, type Delivery } from './errors.ts';
import { createStatus, readStatus, type WorkerStatus } from '../watchdog/status.ts';
import {
  Abandoned,
  abandonSignal,
  startWatchdog,
  WorkerLost,
  type Loss,
  type RunBounds,
} from '../watchdog/watchdog.ts';
import { broadcast } from './broadcast.ts';

const WORKER_HEAP_MB = 2_048;

export interface Threads<T> {
  /**
   * Performs a task on a free thread. `source` names the task in errors. Rejects with {@link
   * WorkerLost} if the task hangs or runs out of memory, which is not a violation, with {@link
   * Abandoned} after an interrupt or once `unwanted` is aborted, and with any RaftSimError that the
   * task throws.
   */
  perform<R>(task: T, source: string, bounds?: RunBounds, unwanted?: AbortSignal): Promise<R>;
  /** Terminates all threads immediately. */
  destroy(): Promise<void>;
}

/**
 * Returns up to `count` threads that run the module `filename`, by default kinds/worker.ts. All but
 * the first start when they have work.
 */
export function createThreads<T>(count: number, filename: string = workerUrl()): Threads<T> {
  const threads = new Piscina<WatchedTask<T>, Delivery<unknown>>({
    filename,
    minThreads: 1,
    maxThreads: count,
    idleTimeout: Infinity,
    resourceLimits: { maxOldGenerationSizeMb: WORKER_HEAP_MB },
  });
  threads.on('error', (error: unknown) => {
    if (!isLateResult(error)) throw error;
  });
  return {
    perform: (task, source, bounds, unwanted) => perform(threads, task, source, bounds, unwanted),
    destroy() {
      const ids = threads.threads.map(({ threadId }) => threadId);
      const destroyed = threads.destroy();
      for (const id of ids) killPrograms(id);
      return destroyed;
    },
  };
}

/**
 * A thread that waits for the answer of a program cannot be terminated until that program ends. Its
 * supervisor (host/process/supervisor.ts) listens on this channel.
 */
function killPrograms(threadId: number): void {
  broadcast('raft-sim: terminating thread', threadId);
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
  bounds: RunBounds | undefined,
  unwanted: AbortSignal | undefined,
): Promise<R> {
  const signals = [abandonSignal(bounds), ...(unwanted === undefined ? [] : [unwanted])];
  const isAbandoned = (): boolean => signals.some(({ aborted }) => aborted);
  if (isAbandoned()) throw new Abandoned(source);
  const status = createStatus();
  const abort = new AbortController();
  const terminate = (): void => {
    // The pool starts another worker.
    abort.abort();
    const { threadId } = readStatus(status);
    if (threadId !== 0) killPrograms(threadId);
  };
  let loss: Loss | null = null;
  const onLost = (found: Loss): void => {
    loss = found;
    terminate();
  };
  const stopWatchdog = startWatchdog(status, onLost, bounds);
  setMaxListeners(0, ...signals);
  for (const signal of signals) signal.addEventListener('abort', terminate);
  try {
    return unpack(await threads.run({ task, status }, { signal: abort.signal })) as R;
  } catch (error) {
    if (isAbandoned()) throw new Abandoned(source);
    if (isOutOfMemory(error)) loss ??= { stuckMs: null, location: null };
    const { run, isRepeat } = readStatus(status);
    if (loss !== null) throw new WorkerLost(source, run, { ...loss, isRepeat });
    throw strayError(error, source) ?? error;
  } finally {
    for (const signal of signals) signal.removeEventListener('abort', terminate);
    stopWatchdog();
  }
}

/**
 * Whether Piscina reports a result that was in flight when its thread was terminated. That task
 * has already been rejected, so nothing is lost. The error has no code.
 */
function isLateResult(error: unknown): boolean {
  return error instanceof Error && error.message.startsWith('Unexpected message from Worker');
}

function isOutOfMemory(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
}
