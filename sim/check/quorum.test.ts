/**
 * Compares the peers' quorum module with the checker's. They share no code and must always agree.
 */
import { describe, expect, test } from '@jest/globals';
import {
  committedIndex,
  voteResult,
  type Configuration,
  type PeerId,
} from '../../contract/index.ts';
import { isQuorum } from './quorum.ts';
import { ciTest } from '../../test/tiered-test.ts';

const SERVERS = [1, 2, 3, 4, 5];

function subsets(ids: readonly PeerId[]): PeerId[][] {
  return ids.reduce<PeerId[][]>((all, id) => [...all, ...all.map((set) => [...set, id])], [[]]);
}

/** Every configuration of up to five voters, joint ones included. */
const configurations: readonly Configuration[] = subsets(SERVERS)
  .filter((voters) => voters.length > 0)
  .flatMap((voters) => subsets(SERVERS).map((outgoing) => ({ voters, outgoing, learners: [] })));

describe('on all configurations of up to five voters, joint ones included', () => {
  test('a vote is won when the checker sees a quorum, and lost when no quorum is possible', () => {
    expect(configurations).toHaveLength(31 * 32);
    for (const configuration of configurations) {
      for (const yes of subsets(SERVERS)) {
        const silent = SERVERS.filter((id) => !yes.includes(id) && id % 2 === yes.length % 2);
        const voteOf = (id: PeerId): boolean | undefined =>
          silent.includes(id) ? undefined : yes.includes(id);
        const now = isQuorum(configuration, (id) => yes.includes(id));
        const atBest = isQuorum(configuration, (id) => voteOf(id) !== false);
        const expected = now ? 'won' : atBest ? 'pending' : 'lost';
        const found = voteResult(configuration, voteOf);
        // Compares without `expect`, which would dominate thirty thousand iterations.
        if (found !== expected) expect({ configuration, yes, silent, found }).toBe(expected);
      }
    }
  });

  ciTest('the committed index is the highest that a quorum holds', () => {
    for (const configuration of configurations) {
      for (const matches of [
        [0, 3, 1, 4, 1, 5],
        [0, 9, 2, 6, 5, 3],
        [0, 0, 0, 7, 7, 7],
      ]) {
        const index = committedIndex(configuration, (id) => matches[id]!);
        expect(isQuorum(configuration, (id) => matches[id]! >= index)).toBe(true);
        expect(isQuorum(configuration, (id) => matches[id]! > index)).toBe(false);
      }
    }
  });
});
