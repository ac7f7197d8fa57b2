/** What happened in a range of events, in numbers. */
import type { RunData } from '../../data/run-data.ts';
import type { Lanes } from '../model/lanes.ts';
import type { Range } from '../model/view.ts';

export interface Tally {
  /** The elections that were won, in order. */
  readonly leaders: readonly {
    readonly event: number;
    readonly node: number;
    readonly term: number;
  }[];
  readonly crashes: number;
  readonly sent: number;
  /** Of those sent: all that no server received. */
  readonly lost: number;
  /** null: no clock ran. */
  readonly durationUs: number | null;
}

/** Counts events `first` to `last`, and the messages that left in them. */
export function tallyOf(run: RunData, lanes: Lanes, [first, last]: Range): Tally {
  const isInside = (event: number): boolean => first <= event && event <= last;
  const leaders = [];
  let crashes = 0;
  for (let node = 1; node <= run.servers; node++) {
    for (const { from, role, term } of lanes.of(node)) {
      if (!isInside(from - 1)) continue;
      if (role === 'leader') leaders.push({ event: from - 1, node, term });
      if (role === 'down') crashes++;
    }
  }
  const sent = run.messages.filter(({ sentIn }) => isInside(sentIn));
  return {
    leaders: leaders.sort((a, b) => a.event - b.event),
    crashes,
    sent: sent.length,
    lost: sent.filter(({ outcome }) => outcome !== 'delivered').length,
    durationUs: first < run.timedFrom || last < first ? null : run.times[last]! - run.times[first]!,
  };
}
