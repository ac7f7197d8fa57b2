/** How long a recovery may take, and what it excuses. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { guardedRaft } from '../../raft/index.ts';
import { runSchedule, runToEnd } from '../../sim/run.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { redefine, replace } from '../../tools/mutants/edits.ts';
import { VARIANTS } from '../../tools/mutants/second/variants.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { ciTest } from '../tiered-test.ts';
import { CLASSES } from './classes.ts';
import { forgetsReads, second } from './peers.ts';
import { simulate } from '../../sim/simulate.ts';
import { replaySaved, savedRun } from '../peers/saved.ts';
import { runInFolder } from '../command-in-folder.ts';
import { foundRun } from '../found-seed.ts';

const configured = (schedule, changes) => ({
  ...schedule,
  config: { ...schedule.config, ...changes },
});

/** This run has no faults, and only a heal phase of six seconds. */
const CALM = {
  scenario: 'test',
  seed: { high: 0, low: 1 },
  faults: [],
  config: { ...CALM_CONFIG, peers: 3, healAtUs: 1, durationUs: 6_000_001 },
};

describe('the horizon', () => {
  test.each(['timers-50x', 'one-chunk-per-heartbeat', 'slow-and-undeclared'])(
    'lets the variant %s recover after its first deadline',
    (name) => {
      const peer = second(VARIANTS[name]);
      const schedule = savedRun(`slow recovery of ${name}`);
      const simulation = simulate({ peer, ...schedule });
      while (!simulation.ended && simulation.nowUs <= schedule.config.durationUs)
        simulation.runTo(simulation.position + 1);
      expect(simulation.recovery.stage).toBe('probe');
      simulation.run();
      expect([simulation.violation, simulation.recovery.liveness.verdict]).toEqual([
        null,
        'recovered',
      ]);
    },
  );

  ciTest.each([
    ['unchanged', 1],
    ['timers-50x', 50],
    ['slow-ticks', 8],
  ])('is measured in the election timeouts of the variant %s', (name, factor) => {
    const { violation } = runSchedule(second(VARIANTS[name], redefine('countVote()', '')), CALM);
    const timeouts =
      (1000 * violation.facts.afterMs) / (factor * CALM.config.raft.electionTimeoutMaxUs);
    expect(violation.code).toBe('no-leader');
    // Ticks show only the timeouts that have been drawn, and not their upper bound.
    expect(timeouts).toBeGreaterThan(230);
    expect(timeouts).toBeLessThan(280);
  });

  test('ends at the first deadline for a cluster that keeps losing its leaders', () => {
    const { violation } = runSchedule(second(redefine('replicateTo()', '')), CALM);
    expect(violation).toMatchObject({ code: 'leaders-change', facts: { afterMs: 6000 } });
  });

  ciTest('does not delay the report of a livelock', async () => {
    const peer = await CLASSES['repeats a refused snapshot at once']();
    expect(replaySaved(peer, 'snapshot refused for ever').violation?.code).toBe('livelock');
  });
});

describe('an excuse', () => {
  const outcome = ({ violation, ledger }) => [violation, ledger.excuses];

  test('covers a voter that campaigns under an old configuration', () => {
    const peer = second(
      redefine('answerOutdated()', ''),
      replace(
        '  if (mayCampaign(server))',
        'if (server.config.id !== 1 || server.state.term === 0)',
      ),
    );
    const cluster = new Cluster(peer, { servers: 4, bootstrap: { voters: [1, 2], learners: [] } });
    cluster.elect(1);
    cluster.isolate(2);
    for (const voters of [
      [1, 2, 3],
      [1, 2, 3, 4],
      [2, 3, 4],
    ]) {
      cluster.ask(1, { type: 'reconfigure', id: voters.join(), voters, learners: [] });
      cluster.settle();
    }
    // n3 will need the vote of n2, which is far ahead in terms and does not know n3.
    for (let i = 0; i < 40; i++) cluster.campaign(2);
    const schedule = cluster.schedule();
    const healAtUs = schedule.decisions.length + 1;
    const heal = { healAtUs, durationUs: healAtUs + 6e6, recovery: 'thorough', lostForGood: [4] };
    expect(outcome(runToEnd(peer, configured(schedule, heal)))).toEqual([null, ['disruptor']]);
  });

  test('covers a forgotten read', () => {
    const peer = forgetsReads();
    expect(outcome(runToEnd(peer, savedRun('forgotten read')))).toEqual([null, ['open read']]);
  });

  ciTest('covers a class that needs a restart after a disk error', async () => {
    const peer = await CLASSES['refuses everything after a disk error']();
    expect(outcome(runToEnd(peer, savedRun('disk error without a restart')))).toEqual([
      null,
      ['restart'],
    ]);
  });

  ciTest('is counted by a passing campaign', async () => {
    const cwd = temporaryFolder();
    writeFileSync(join(cwd, 'peer.ts'), "export { modernRaft as default } from 'raft-sim';");
    const fuzz = (seed) =>
      runInFolder(`fuzz --peer peer.ts --seeds ${seed} --jobs 1`.split(' '), { cwd });
    const { code, out } = await foundRun('an excuse', 2_000, fuzz, (ended) =>
      /excused\s+an\s+unanswered/.test(ended.out),
    );
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/recovery\s+\(excused\s+an\s+unanswered\s+read/),
    ]);
  });
});

test('a leader may wait out the uncertainty of its clock', () => {
  expect(replaySaved(guardedRaft, 'commit awaits the clock').verdict).toBe('pass');
});
