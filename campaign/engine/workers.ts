/** Executes the jobs of a campaign, either on worker threads or in the current thread. */
import { setImmediate as breathe } from 'node:timers/promises';
import { currentSetup, type Setup } from '../../project/config/under-test.ts';
import { isSameRun, type JobKind, type LimitNote } from './kind.ts';
import { describeLoss, WorkerLost } from '../watchdog/watchdog.ts';
import { createThreads, type Threads } from './threads.ts';

export interface Workers<J, R> {
  /** Runs a job on a free worker. Rejects with RaftSimError if the worker gives up. */
  run(job: J): Promise<R>;
  /** Terminates all workers immediately. */
  destroy(): Promise<void>;
}

/** A job as sent to a worker. `isFrozen` selects the repeat with frozen values. */
export interface Task {
  readonly kind: string;
  readonly setup: Setup;
  readonly isFrozen: boolean;
  readonly spec: unknown;
  readonly job: unknown;
}

/** Starts `count` worker threads, plus one for frozen repeats if the kind has them. */
export function startThreads<S, J, R extends object>(
  kind: JobKind<S, J, R>,
  spec: S,
  count: number,
): Workers<J, R> {
  const runners = createThreads<Task, R>(count);
  const { name, frozen } = kind;
  const freezer = frozen === undefined ? null : createThreads<Task, object>(1);
  return {
    async run(job): Promise<R> {
      const task = { kind: name, setup: currentSetup(), isFrozen: false, spec };
      const source = kind.sourceOf(job);
      const isDue = frozen?.isDue(spec, job) === true;
      const [first, again] = await Promise.all([
        complete(runners, kind, task, job, source),
        isDue ? complete(freezer!, kind, { ...task, isFrozen: true }, job, source) : null,
      ]);
      const result = withLost(kind, job, first.result, first.lost, true);
      if (again === null) return result;
      const merged = frozen!.merge(job, result, again.result);
      const others = again.lost.filter((each) => !first.lost.some((lost) => isSameRun(lost, each)));
      return withLost(kind, job, merged, others, false);
    },
    async destroy(): Promise<void> {
      await Promise.all([runners.destroy(), freezer?.destroy()]);
    },
  };
}

/** The result of a job, and the runs omitted from it because their worker was lost. */
interface Completed<T> {
  readonly result: T;
  readonly lost: readonly LimitNote[];
}

/** Runs a job. Whenever the worker is lost, retries without the run that was in progress. */
async function complete<S, J, R extends object, T>(
  threads: Threads<Task, T>,
  { recovery }: JobKind<S, J, R>,
  task: Omit<Task, 'job'>,
  job: J,
  source: string,
): Promise<Completed<T>> {
  const lost: LimitNote[] = [];
  for (let left = job; ;) {
    try {
      return { result: await threads.perform({ ...task, job: left }, source), lost };
    } catch (error) {
      if (!(error instanceof WorkerLost) || error.run < 0 || recovery === undefined) throw error;
      const { run, loss } = error;
      lost.push({ ...recovery.idAt(left, run), message: describeLoss(loss), isLost: true });
      left = recovery.omit(left, run);
    }
  }
}

function withLost<S, J, R extends object>(
  { recovery }: JobKind<S, J, R>,
  job: J,
  result: R,
  lost: readonly LimitNote[],
  isMissing: boolean,
): R {
  return lost.length === 0 ? result : recovery!.merge(job, result, lost, isMissing);
}

/** Runs jobs in the current thread, for campaigns too small to be worth starting threads. */
export function inThisThread<S, J, R extends object>(
  kind: JobKind<S, J, R>,
  spec: S,
): Workers<J, R> {
  const { frozen } = kind;
  return {
    async run(job): Promise<R> {
      // Yield to signal handlers and the progress bar.
      await breathe();
      const result = await kind.run(spec, job);
      if (frozen?.isDue(spec, job) !== true) return result;
      return frozen.merge(job, result, await frozen.run(spec, job));
    },
    destroy: () => Promise.resolve(),
  };
}
