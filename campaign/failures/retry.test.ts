/** @isolated, because it attaches a status to the thread. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { readSchedule } from '../../project/files/read-schedule.ts';
import { thisEngine } from '../../project/files/this-engine.ts';
import { raft } from '../../raft/index.ts';
import { decided, deliver, timeout } from '../../record/counterexample/testing.ts';
import { attachStatus, createStatus, readStatus } from '../watchdog/status.ts';
import { retry } from './retry.ts';

const file = {
  ...readSchedule('scenarios/regressions/two-votes-in-a-term.json').file,
  engine: thisEngine(),
};

test('each run that adapts a repaired failure has its own bounds in the watchdog', () => {
  const status = createStatus();
  attachStatus(status);
  const runs: number[] = [];
  const init: Peer['init'] = (config, ...rest) => {
    if (config.id === 1) runs.push(readStatus(status).run);
    return raft.init(config, ...rest);
  };
  const schedule = decided([timeout(1, 'election'), deliver('InstallSnapshot', 1, 2)]);
  expect(retry({ ...raft, init }, { files: [{ ...file, schedule }] }).status).toBe('drifted');
  expect(runs.length).toBeGreaterThan(5);
  expect(runs).toEqual([...new Set(runs)]);
});

test.each(['Vote Once', 'Peer Contract'])(
  'a peer may refuse the size of a shrunk run of %s, but not that of the original',
  (property) => {
    const schedule = decided([timeout(1, 'election')]);
    const [small, large] = [3, 5].map((peers) => ({
      ...file,
      expect: { ...file.expect, property },
      schedule: { ...schedule, config: { ...schedule.config, peers } },
    }));
    const step = (config, ...rest) => {
      if (config.peers.length < 5) throw new Error('five servers are needed');
      return raft.step(config, ...rest);
    };
    const retried = (files, minServers) => retry({ ...raft, step }, { files, minServers });
    expect([
      retried([small, large], 5),
      retried([small, large], 3),
      retried([small], 5),
    ]).toMatchObject([
      { status: 'drifted', reason: expect.stringContaining('a cluster of 3') },
      { status: 'failing' },
      { status: 'failing' },
    ]);
  },
);
