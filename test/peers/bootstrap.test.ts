/** Elections, takeovers and liveness in clusters with a fixed set of non-voting servers. */
import { describe, expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { crashBase } from '../../search/crash-points/base.ts';
import { findCrashPoints } from '../../search/crash-points/find.ts';
import { CrashTrials } from '../../search/crash-points/trials.ts';
import { plainConfig } from '../../search/exhaustive/options.ts';
import { searchExhaustively } from '../../search/exhaustive/testing.ts';
import { withPeers } from '../../search/shrink/rename.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { firstVoters, withBootstrap } from '../../sim/schedule/bootstrap.ts';
import type { Bootstrap, SimulationConfig } from '../../sim/schedule/config.ts';
import { maxPermanentFailures, withLost } from '../../sim/schedule/lost-for-good.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { sized } from '../tier.ts';
import { ciTest } from '../tiered-test.ts';

const SEEDS = sized(12);

/** Three of five servers vote. n4 is a learner, and n5 is not a member. */
const THREE: Bootstrap = { voters: [1, 2, 3], learners: [4] };

function amongThree(config: SimulationConfig): SimulationConfig {
  const started = withBootstrap(config, THREE);
  const lost = config.lostForGood ?? [];
  const voters = lost.filter((id) => firstVoters(started).includes(id));
  const back = voters.slice(maxPermanentFailures(3));
  return withLost(
    started,
    lost.filter((id) => !back.includes(id)),
  );
}

function drawn(strategy: string, low: number): Schedule {
  const seed = { high: 0, low };
  const { config, ...rest } = strategyNamed(strategy)!.draw(seed, 5);
  return { scenario: 'bootstrap', seed, config: amongThree(config), ...rest };
}

describe.each(['timed', 'macros', 'links', 'uniform'])('strategy %s', (name) => {
  ciTest('raises no alarm, and a non-voter never leads', () => {
    const leaders = new Set<number>();
    for (let low = 1; low <= SEEDS; low++) {
      const simulation = simulate({ peer: raft, ...drawn(name, low) });
      simulation.run();
      expect([low, simulation.violation?.message]).toEqual([low, undefined]);
      for (const leader of simulation.ledger.leaders.values()) leaders.add(leader);
    }
    expect([...leaders].sort((a, b) => a - b)).toEqual([1, 2, 3]);
  });
});

test('every crash point is survived', () => {
  const { schedule, violation } = crashBase(raft, drawn('timed', 1), 100);
  expect(violation).toBeNull();
  const trials = new CrashTrials(raft, schedule);
  const { points } = findCrashPoints(raft, schedule);
  const tried = points.slice(0, sized(10));
  expect(tried.flatMap((point) => trials.try(point).findings)).toEqual([]);
});

test('an exhaustive search does not take a learner for a voter', () => {
  const bounds = { depth: 6, maxStates: 100_000, crashes: 0, proposals: 0, timeouts: 1 };
  const sizes = [{ voters: [1], learners: [2] }, { voters: [2], learners: [1] }, undefined].map(
    (bootstrap) =>
      searchExhaustively(raft, withBootstrap(plainConfig(2), bootstrap), bounds).levels,
  );
  // Whichever of the two votes, the other's timeout is a separate path.
  expect(sizes[0]).toEqual(sizes[1]);
  expect(sizes[0]).not.toEqual(sizes[2]);
});

test('renamed servers keep their votes, and all vote if no voter is left', () => {
  const config = { ...amongThree(plainConfig(5)), lostForGood: [1, 4, 5] };
  const swapped = withPeers(config, 5, (id) => 6 - id);
  expect(swapped).toMatchObject({
    bootstrap: { voters: [3, 4, 5], learners: [2] },
    lostForGood: [1, 2, 5],
  });
  const two = withPeers(config, 2, (id) => [undefined, 1, undefined, undefined, 2][id]);
  expect(two).toMatchObject({ bootstrap: { voters: [1], learners: [2] }, lostForGood: [2] });
  expect(withPeers(config, 2, (id) => (id > 3 ? id - 3 : undefined)).bootstrap).toBeUndefined();
});
