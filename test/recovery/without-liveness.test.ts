/** The recovery of a run in which Liveness After Heal is disabled. */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { generateSchedule, run, subjectOf } from '../../api/run.ts';
import { raft } from '../../raft/index.ts';
import { seedOf } from '../../sim/random/choose.ts';
import { runSchedule } from '../../sim/run.ts';
import {
  idleSnapshots,
  noReads,
  noStepBack,
  slowTimers,
} from '../compatibility/stored/d3c11a21/projects/liveness/peers.ts';
import { ELECTING_RAFT } from '../pure-template.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const without = ['Liveness After Heal'];
const storedReport = (release, name) =>
  JSON.parse(
    readFileSync(
      `test/compatibility/stored/${release}/projects/liveness/${name}.report.json`,
      'utf8',
    ),
  );

// Release 0.8.0 gave these events and this digest of the hashes.
test.each([
  ['adaptive-3', 100, 83354, '009331050c4f1790'],
  ['chaos', 3, 21004, '08408355c06f6a34'],
])('a Raft without replication keeps its runs of %s', async (scenario, length, events, digest) => {
  const path = join(temporaryFolder(), 'raft.ts');
  writeFileSync(
    path,
    readFileSync(ELECTING_RAFT, 'utf8').replace(/\/\/ (const isFree .*)\n.*/, '$1'),
  );
  const { raft: peer } = await import(path);
  const results = Array.from({ length }, (_, i) => run(peer, { seed: i + 1, scenario, without }));
  expect(results.reduce((sum, each) => sum + each.events, 0)).toBe(events);
  const hashes = results.map(({ hash }) => hash).join();
  expect(createHash('sha256').update(hashes).digest('hex').slice(0, 16)).toBe(digest);
});

test.each([
  ['the probe', noStepBack, 17, 'walk-not-applied', 'walk-disabled'],
  ['the idle stage', idleSnapshots, 86, 'walk-behind-while-idle', 'idle-disabled'],
  ['a request', noReads, 20, 'walk-not-read', 'read-disabled'],
])('%s waits for the horizon only in a run that 0.9.0 stored', (_, peer, seed, short, long) => {
  const options = { scenario: 'adaptive-3', servers: 3, without };
  const subject = subjectOf('run', peer, options);
  const schedule = generateSchedule(subject, seedOf(seed), options);
  const { verdict, events } = runSchedule(subject.peer, schedule);
  expect([verdict, events]).toEqual(['pass', storedReport('d3c11a21', short).counts.events]);
  const stored = runSchedule(subject.peer, {
    ...schedule,
    config: { ...schedule.config, checksVersion: 6 },
  });
  expect(stored.events).toBe(storedReport('05839f2f', long).counts.events);
});

test('a peer with slow timers still gets time to elect a leader', () => {
  expect(run(slowTimers, { seed: 'adaptive-3:4', without }).recovery).toBe('recovered');
});

test('an unanswered proposal still violates Effect Consistency', () => {
  const silent = {
    ...raft,
    step(config, before, input) {
      const { state, effects } = raft.step(config, before, input);
      return { state, effects: effects.filter(({ type }) => type !== 'proposalAccepted') };
    },
  };
  const { schedule } = run(silent, { seed: 'calm:1', servers: 3, without });
  const config = { ...schedule.config, extras: ['all-answers'] };
  expect(runSchedule(silent, { ...schedule, config }).violation).toMatchObject({
    property: 'Effect Consistency',
    code: 'left-unanswered',
  });
});
