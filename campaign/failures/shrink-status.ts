/** What a shrink shares with the main thread, which does not load the shrinker. */
import type { SearchProgress } from '../../search/shrink/driver.ts';

/**
 * The indices of the counters that a shrink shares with the main thread. It publishes the runs of
 * the search and the analysis, and the decisions left, and stops when the runs reach `stopAt`.
 * `isConcluding` is 1 while it confirms or explains a result, and 0 while it tries other runs.
 */
export const COUNTERS = { runs: 0, decisions: 1, stopAt: 2, isConcluding: 3 } as const;

export type Posted = Pick<SearchProgress, 'first' | 'eventsGiven' | 'best' | 'likely'>;

/** How a shrink communicates with the main thread. */
export interface Shared {
  readonly counters: Int32Array;
  /** The name of the channel on which it posts its progress whenever the best result changes. */
  readonly channel: string;
}
