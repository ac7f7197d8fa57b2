/** Runs a peer as a campaign does, to find false alarms and planted bugs. */
import { run, type Peer } from '../index.ts';
import { foundBy } from './found-seed.ts';

export interface Alarm {
  readonly seed: number;
  /** The check and the code of a violation, or else the code of a limit. */
  readonly what: string;
  readonly message: string;
  /** The codes of the violation's notes. */
  readonly notes: readonly string[];
}

/**
 * Returns the first of `count` seeds of `scenario` from `first` on that does not pass, or null. As in a campaign,
 * a withheld verdict counts only if no later seed fails.
 */
export function firstAlarm(peer: Peer, count: number, first = 1, scenario?: string): Alarm | null {
  let withheld: Alarm | null = null;
  for (let seed = first; seed < first + count; seed++) {
    const { violation, limit } = run(peer, { scenario, seed });
    if (violation !== null) {
      const { property, code, message, notes = [] } = violation;
      return { seed, what: `${property}: ${code}`, message, notes: notes.map((note) => note.code) };
    }
    if (limit === null) continue;
    const alarm = { seed, what: limit.code, message: limit.message, notes: [] };
    if (limit.code !== 'inferred-log') return alarm;
    withheld ??= alarm;
  }
  return withheld;
}

/** Returns the alarm of a recorded seed of at most `within`. The situation `name` is that the peer does not pass. */
export function foundAlarm(name: string, within: number, peer: Peer, scenario?: string): Alarm {
  return foundBy(name, within, (first, last) =>
    firstAlarm(peer, last - first + 1, first, scenario),
  );
}
