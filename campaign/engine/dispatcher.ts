/** Runs tasks in parallel, in batches of a roughly fixed duration, and processes them in order. */
import { RaftSimError } from '../../lib/errors.ts';

/** Batches in flight per worker: one running and one queued, so that no worker idles. */
const BATCHES_PER_WORKER = 2;

/**
 * The target time from sending a batch to its result, of which it waits half. It is long enough to
 * amortise the messages, and short enough to stop promptly.
 */
const BATCH_MS = 400;

/** The most tasks in a batch. */
const MAX_BATCH = 128;

/**
 * Tasks that run in parallel and whose results are processed in task order. `R` must not be
 * RaftSimError, which stands for the result of a task that failed.
 */
export interface OrderedWork<T, R extends object> {
  readonly jobs: number;
  /** The task with this zero-based index; undefined after the last. */
  taskAt(index: number): T | undefined;
  /** Whether {@link run} accepts more than one task. */
  readonly isBatched: boolean;
  /** Whether the other tasks wait for the first, which may end the work before more workers start. */
  readonly startsAlone?: boolean;
  /**
   * Runs consecutive tasks from index `first` on, and returns their results in order. A rejection
   * aborts the work.
   */
  run(tasks: readonly T[], first: number): Promise<readonly (R | RaftSimError)[]>;
  /** Reads a monotonic clock. */
  elapsedMs(): number;
  /** Whether to stop starting tasks. Tasks in flight are still processed. */
  isOver(): boolean;
  /** Called for each result as it arrives, in any order. */
  onArrival(result: R): void;
  /** Processes the next result in task order. Returns false to discard all later results. */
  process(result: R | RaftSimError): Promise<boolean> | boolean;
}

/** Resolves when every task that was started has been processed. */
export async function workInOrder<T, R extends object>(work: OrderedWork<T, R>): Promise<void> {
  const dispatcher = new Dispatcher(work);
  if (work.startsAlone === true) await dispatcher.serve(1);
  await Promise.all(
    Array.from({ length: work.jobs * BATCHES_PER_WORKER }, () => dispatcher.serve()),
  );
}

class Dispatcher<T, R extends object> {
  private readonly work: OrderedWork<T, R>;
  private nextTask = 0;
  private batchSize = 1;
  /** The numbers of batches that were started and processed. */
  private started = 0;
  private processed = 0;
  /** By batch, the results that arrived before their turn. */
  private readonly waiting = new Map<number, readonly (R | RaftSimError)[]>();
  private isProcessing = false;
  private isStopped = false;

  constructor(work: OrderedWork<T, R>) {
    this.work = work;
  }

  /** Runs one batch after another until no tasks are left, and at most `batches`. */
  async serve(batches = Infinity): Promise<void> {
    const { work } = this;
    for (let left = batches; left > 0 && !work.isOver(); left--) {
      const first = this.nextTask;
      const tasks = this.takeBatch();
      if (tasks.length === 0) return;
      const batch = this.started++;
      const startMs = work.isBatched ? work.elapsedMs() : 0;
      const results = await work.run(tasks, first);
      if (work.isBatched) this.batchSize = nextBatchSize(tasks.length, work.elapsedMs() - startMs);
      this.waiting.set(batch, results);
      for (const result of results) if (!(result instanceof RaftSimError)) work.onArrival(result);
      await this.processDue();
    }
  }

  private takeBatch(): T[] {
    const tasks: T[] = [];
    while (tasks.length < this.batchSize) {
      const task = this.work.taskAt(this.nextTask);
      if (task === undefined) break;
      tasks.push(task);
      this.nextTask++;
    }
    return tasks;
  }

  /** Processes all results that are due. Only one caller at a time does so, on behalf of all. */
  private async processDue(): Promise<void> {
    if (this.isProcessing) return;
    this.isProcessing = true;
    for (;;) {
      const results = this.waiting.get(this.processed);
      if (results === undefined || this.isStopped) break;
      this.waiting.delete(this.processed);
      this.processed++;
      for (const result of results) this.isStopped ||= !(await this.work.process(result));
    }
    this.isProcessing = false;
  }
}

/** The size that would have taken {@link BATCH_MS}. It at most doubles, because runs vary. */
function nextBatchSize(size: number, tookMs: number): number {
  const fitting = Math.floor((size * BATCH_MS) / Math.max(tookMs, 1));
  return Math.max(1, Math.min(fitting, 2 * size, MAX_BATCH));
}
