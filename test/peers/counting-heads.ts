/**
 * Mocks the quorum module with an optional bug: learners count as voters. Import this file before
 * any peer.
 */
import { jest } from '@jest/globals';
import type { Configuration, PeerId } from '../../contract/index.ts';
import type * as Quorum from '../../contract/quorum.ts';

let isWrong = false;

/** The result of `run` while the bug is switched on. */
export function countingHeads<T>(run: () => T): T {
  isWrong = true;
  try {
    return run();
  } finally {
    isWrong = false;
  }
}

jest.mock('../../contract/quorum.ts', () => {
  const actual = jest.requireActual<typeof Quorum>('../../contract/quorum.ts');
  return {
    ...actual,
    committedIndex(configuration: Configuration, matchOf: (id: PeerId) => number): number {
      const { voters, learners } = configuration;
      const everybody = { voters: [...voters, ...learners], outgoing: [], learners: [] };
      return actual.committedIndex(isWrong ? everybody : configuration, matchOf);
    },
  };
});
