/**
 * Quorum arithmetic for peers. It ignores learners and handles joint configurations, which need a
 * majority of both the old and the new voters (Ongaro's dissertation, §4.3).
 *
 * The checker has its own implementation, so a bug here cannot hide itself.
 */
import type { Configuration, PeerId } from './log.ts';

/** The state of a vote. `lost` means that the remaining answers cannot produce a quorum. */
export type VoteResult = 'won' | 'pending' | 'lost';

/**
 * Tallies a vote. `voteOf` returns true for granted, false for rejected, and undefined for a server
 * that has not answered.
 *
 * @example
 * const configuration = { voters: [1, 2, 3], outgoing: [], learners: [4] };
 * voteResult(configuration, (id) => (id <= 2 ? true : undefined)); // 'won'
 */
export function voteResult(
  { voters, outgoing }: Configuration,
  voteOf: (id: PeerId) => boolean | undefined,
): VoteResult {
  const entering = resultAmong(voters, voteOf);
  if (outgoing.length === 0 || entering === 'lost') return entering;
  const leaving = resultAmong(outgoing, voteOf);
  return leaving === 'won' ? entering : leaving;
}

function resultAmong(
  voters: readonly PeerId[],
  voteOf: (id: PeerId) => boolean | undefined,
): VoteResult {
  const needed = majorityOf(voters.length);
  let yes = 0;
  let open = 0;
  for (const id of voters) {
    const vote = voteOf(id);
    if (vote === true) yes++;
    else if (vote === undefined) open++;
  }
  if (yes >= needed) return 'won';
  return yes + open >= needed ? 'pending' : 'lost';
}

/** Returns the size of the smallest majority among `voters` voters, such as 3 for 4 or 5. */
export function majorityOf(voters: number): number {
  return (voters >> 1) + 1;
}

/**
 * Returns the highest index that a quorum holds, or 0 if there are no voters. `matchOf` returns a
 * server's match index. The caller must still check the entry's term before committing (§5.4.2).
 *
 * @example
 * committedIndex({ voters: [1, 2, 3], outgoing: [], learners: [] }, (id) => [0, 9, 7, 2][id]!); // 7
 */
export function committedIndex(
  { voters, outgoing }: Configuration,
  matchOf: (id: PeerId) => number,
): number {
  const entering = indexAmong(voters, matchOf);
  return outgoing.length === 0 ? entering : Math.min(entering, indexAmong(outgoing, matchOf));
}

function indexAmong(voters: readonly PeerId[], matchOf: (id: PeerId) => number): number {
  if (voters.length === 0) return 0;
  const descending = voters.map(matchOf).sort((a, b) => b - a);
  return descending[majorityOf(voters.length) - 1]!;
}

/** Returns a configuration in which exactly these servers vote and there are no learners. */
export function votersOnly(voters: readonly PeerId[]): Configuration {
  return { voters, outgoing: [], learners: [] };
}
