import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { doubleVote } from '../../scenarios/bugs/votes.ts';
import { drawSwarm, EVERYTHING } from '../../sim/faults/swarm.ts';
import { emptySchedule } from './schedules/empty.ts';
import { safetyMatchers } from './jest.ts';
import { simulate } from './simulate.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';

expect.extend(safetyMatchers);

const CALM = emptySchedule({ peers: { min: 3 } });
const seed = { high: 0, low: 2 };
const VOTES_TWICE = { scenario: 'canary', seed, ...drawSwarm(seed, 5, EVERYTHING) };
const limits = { ...CALM.config.limits, maxEvents: 20 };
const CUT_SHORT = { ...CALM, config: { ...CALM.config, limits } };

test('a run that passes is safe', () => {
  const result = simulate(raft, CALM);
  expect(result).toBeSafe();
  expect(() => expect(result).not.toBeSafe()).toThrow(
    /^Expected a violation, but the run had none/,
  );
});

ciTest('a run with a violation fails with its counterexample', () => {
  const result = simulate(doubleVote, VOTES_TWICE, { failures: temporaryFolder() });
  expect(result).not.toBeSafe();
  expect(() => expect(result).toBeSafe()).toThrow(
    /^Vote Once violated[^]+#4: n1 voted for n2 in term 1[^]+Shrunk from \d+ events to 3 steps/,
  );
});

test('a run that reached a limit fails with and without not', () => {
  const result = simulate(raft, CUT_SHORT);
  expect(() => expect(result).toBeSafe()).toThrow(/^Nothing proven: /);
  expect(() => expect(result).not.toBeSafe()).toThrow(/^Nothing proven: /);
});

test('rejects a value that is not a result', () => {
  expect(() => expect(CALM).toBeSafe()).toThrow(
    'toBeSafe: got an object, expected the result of simulate(peer, schedule)',
  );
});
