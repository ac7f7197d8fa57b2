import { expect, test } from '@jest/globals';
import { inheritance } from '../lib/node/inheritance.ts';
import { sharedTrials } from './shared-trials.ts';

const isShared = (cache: object): boolean => [...inheritance().values()].includes(cache);
const below = (limitMs: number) => ({
  timer: (ms: number) => (ms < limitMs ? ('heartbeat' as const) : null),
});

test('workers get the trial runs of a class, unless two peers cannot be told apart', () => {
  const [plain, first] = [{}, below(50)].map((options) => sharedTrials('a class', options, false));
  expect([plain!, first!].map(isShared)).toEqual([true, true]);
  const second = sharedTrials('a class', below(90), false);
  expect([plain!, first!, second].map(isShared)).toEqual([true, false, false]);
});
