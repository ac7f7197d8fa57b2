/** Whoever does the jobs of a campaign: worker threads, or this one. */
import { setImmediate as breathe } from 'node:timers/promises';
import { currentSetup, type Setup } from '../../project/config/under-test.ts';
import { isSame, type Kind, type LimitNote } from './kind.ts';
import { lossWords, WorkerLost } from '../watchdog/watchdog.ts';
import { createThreads, type Threads } from './threads.ts';

export interface Workers<J, R> {
  /** Does a job on a free worker. Rejects with RaftSimError if a worker gives up. */
  run(job: J): Promise<R>;
  /** Stops all workers at once, whatever they are doing. */
  destroy(): Promise<void>;
}

/** What crosses to a worker thread. `isFrozen`: what is to be done once more with everything frozen. */
export interface Task {
  readonly kind: string;
  readonly setup: Setup;
  readonly isFrozen: boolean;
  readonly spec: unknown;
  readonly job: unknown;
}

/** `count` worker threads for the jobs of a campaign. */
export function startThreads<S, J, R extends object>(
  kind: Kind<S, J, R>,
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
      const others = again.lost.filter((each) => !first.lost.some((lost) => isSame(lost, each)));
      return withLost(kind, job, merged, others, false);
    },
    async destroy(): Promise<void> {
      await Promise.all([runners.destroy(), freezer?.destroy()]);
    },
  };
}

/** What came of a job, without the runs that were lost with their workers. */
interface Completed<T> {
  readonly result: T;
  readonly lost: readonly LimitNote[];
}

/** Does a job; each time that a worker is lost, once more without the run that it was at. */
async function complete<S, J, R extends object, T>(
  threads: Threads<Task, T>,
  { without }: Kind<S, J, R>,
  task: Omit<Task, 'job'>,
  job: J,
  source: string,
): Promise<Completed<T>> {
  const lost: LimitNote[] = [];
  for (let left = job; ;) {
    try {
      return { result: await threads.perform({ ...task, job: left }, source), lost };
    } catch (error) {
      if (!(error instanceof WorkerLost) || error.run < 0 || without === undefined) throw error;
      const { run, loss } = error;
      lost.push({ ...without.idAt(left, run), message: lossWords(loss), isLost: true });
      left = without.leaveOut(left, run);
    }
  }
}

function withLost<S, J, R extends object>(
  { without }: Kind<S, J, R>,
  job: J,
  result: R,
  lost: readonly LimitNote[],
  isMissing: boolean,
): R {
  return lost.length === 0 ? result : without!.merge(job, result, lost, isMissing);
}

/** No threads: for few jobs they are not worth starting. */
export function inThisThread<S, J, R extends object>(kind: Kind<S, J, R>, spec: S): Workers<J, R> {
  const { frozen } = kind;
  return {
    async run(job): Promise<R> {
      // Others get their turn: signals, the progress bar.
      await breathe();
      const result = await kind.run(spec, job);
      if (frozen?.isDue(spec, job) !== true) return result;
      return frozen.merge(job, result, await frozen.run(spec, job));
    },
    destroy: () => Promise.resolve(),
  };
}
