/** Many trials of one graph, added up. */
import type { OptionValues, Peer, Us } from '../../contract/index.ts';
import type { Graph } from './graphs.ts';
import { tryPartially, type PartialOutcome } from './trial.ts';

export interface PartialTally {
  /** How often trials ended in which way. */
  readonly counts: Readonly<Record<PartialOutcome['how'], number>>;
  /** The median time until a new entry was committed, among the trials in which one was; null: in none. */
  readonly medianUs: Us | null;
}

/** Tries the seeds from 1 to `seeds` with five servers. */
export function tallyPartially(
  peer: Peer,
  graph: Graph,
  options: OptionValues,
  seeds: number,
): PartialTally {
  const counts = { commits: 0, 'nobody-can-win': 0, 'leader-without-majority': 0, 'no-leader': 0 };
  const times: Us[] = [];
  for (let low = 1; low <= seeds; low++) {
    const outcome = tryPartially(peer, { graph, peers: 5, options, seed: { high: 0, low } });
    if (outcome === undefined) continue;
    counts[outcome.how]++;
    if (outcome.how === 'commits') times.push(outcome.afterUs);
  }
  times.sort((a, b) => a - b);
  return { counts, medianUs: times[times.length >> 1] ?? null };
}
