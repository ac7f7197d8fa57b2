/** A recovered cluster must serve the requests that its peer declares it handles. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { modernRaft, raft, type ModernRaftPeer } from '../../raft/index.ts';
import { mixedVersions } from '../peer/mixed-versions.ts';
import { runSchedule, type RunResult } from '../run.ts';
import { CALM_CONFIG, type SimulationConfig } from '../schedule/config.ts';

function run(peer: Peer, changes: Partial<SimulationConfig> = {}): RunResult {
  const config = {
    ...CALM_CONFIG,
    peers: 3,
    healAtUs: 1_000_000,
    durationUs: 8_000_000,
    ...changes,
  };
  return runSchedule(peer, { scenario: 'asked', seed: { high: 0, low: 1 }, config, faults: [] });
}

/** Ignores all inputs of one kind. */
function deafTo(type: string): Peer {
  const deaf: ModernRaftPeer = {
    ...modernRaft,
    step: (config, state, input) =>
      input.type === type ? { state, effects: [] } : modernRaft.step(config, state, input),
  };
  return deaf;
}

test.each([
  ['read', 'not-read'],
  ['transfer', 'not-handed-over'],
  ['reconfigure', 'not-reconfigured'],
] as const)('a peer that declares but never performs a %s fails', (type, code) => {
  expect(run(deafTo(type))).toMatchObject({
    recovery: 'stuck',
    violation: { property: 'Liveness After Heal', code },
  });
});

test.each<[string, Peer, Partial<SimulationConfig>]>([
  ['all are up', modernRaft, {}],
  ['some are lost', modernRaft, { peers: 5, lostForGood: [1, 4] }],
  [
    'one server votes, and others are free',
    modernRaft,
    { bootstrap: { voters: [2], learners: [3] } },
  ],
  ['there is but one', modernRaft, { peers: 1 }],
  [
    'some servers run a version that does less',
    mixedVersions([raft, modernRaft], (id) => id % 2) as Peer,
    {},
  ],
])('a correct peer passes if %s', (_, peer, changes) => {
  expect(run(peer, changes)).toMatchObject({ recovery: 'recovered', violation: null });
});

test('a joining server may need to fetch a long log one entry at a time', () => {
  const result = run(modernRaft, {
    bootstrap: { voters: [2], learners: [] },
    healAtUs: 20_000_000,
    durationUs: 27_000_000,
    raft: { ...CALM_CONFIG.raft, maxEntriesPerMessage: 1, maxInflight: 1 },
    network: { ...CALM_CONFIG.network, latencyMinUs: 15_000, latencyMaxUs: 20_000 },
    clients: { ...CALM_CONFIG.clients, count: 10, thinkMinUs: 0, thinkMaxUs: 500_000 },
  });
  expect(result).toMatchObject({ recovery: 'recovered', violation: null });
});

test('a correct peer passes on a slow network', () => {
  const network = { ...CALM_CONFIG.network, latencyMinUs: 20_000, latencyMaxUs: 70_000 };
  expect(run(modernRaft, { network })).toMatchObject({ violation: null });
});
