/** The jobs that the workers of a campaign have, so that those which are no longer needed can be stopped. */
import { Abandoned } from '../watchdog/watchdog.ts';

/** The index of a job that has no place in its campaign. It precedes all others. */
const UNPLACED = -1;

export class OpenJobs {
  private readonly indices = new Map<AbortController, number>();
  private firstUnwanted = Infinity;

  /**
   * Calls `work` with a signal that is aborted when the job at `index` is abandoned. Rejects with
   * {@link Abandoned} if it already is. `source` names the job in that error.
   */
  async during<T>(
    index: number | undefined,
    source: string,
    work: (unwanted: AbortSignal) => Promise<T>,
  ): Promise<T> {
    if ((index ?? UNPLACED) >= this.firstUnwanted) throw new Abandoned(source);
    const controller = new AbortController();
    this.indices.set(controller, index ?? UNPLACED);
    try {
      return await work(controller.signal);
    } finally {
      this.indices.delete(controller);
    }
  }

  /** Abandons the job at index `first` and all later ones, also if they have not started. */
  abandonFrom(first: number): void {
    this.firstUnwanted = Math.min(this.firstUnwanted, first);
    // The last goes first, so that no waiting job is given the thread of one that is stopped.
    for (const [controller, index] of [...this.indices].toReversed()) {
      if (index >= first) controller.abort();
    }
  }
}
