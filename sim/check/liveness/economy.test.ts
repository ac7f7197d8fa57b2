/** Each bound of Economy After Heal detects a Raft that is safe and live, but wasteful. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../../contract/index.ts';
import { createRaftPeer, raft, type RaftMessage, type RaftState } from '../../../raft/index.ts';
import { appendEntries, installSnapshot } from '../../../raft/messages/messages.ts';
import { rewriting } from '../../../scenarios/bugs/planting.ts';
import { shrink } from '../../../search/shrink/shrink.ts';
import { runSchedule } from '../../run.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../schedule/config.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { simulate } from '../../simulate.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { hastyHeartbeats } from '../../../scenarios/bugs/testing/lab-bugs.ts';

function calm(changes: Partial<SimulationConfig> = {}): Schedule {
  const config = {
    ...CALM_CONFIG,
    peers: 3,
    healAtUs: 2_000_000,
    durationUs: 8_000_000,
    ...changes,
  };
  return { scenario: 'calm', seed: { high: 0, low: 1 }, config, faults: [] };
}

/** Replaces its heartbeats with another message, if there is one. */
function beating(instead: (state: RaftState) => RaftMessage | null): Peer {
  return rewriting(raft, (effect, state) =>
    effect.type === 'send' && state.role === 'leader' && raft.kind(effect.message) === 'Heartbeat'
      ? { ...effect, message: instead(state) ?? effect.message }
      : effect,
  );
}

const wholeLog = beating(({ term, log, commitIndex }) =>
  appendEntries(term, 0, 0, log.slice(1, log.lastIndex + 1), commitIndex),
);
const snapshots = beating(({ term, snapshot }) => snapshot && installSnapshot(term, snapshot));

ciTest.each([
  ['too-many-messages', hastyHeartbeats, 0],
  ['too-many-bytes', wholeLog, 0],
  ['too-many-snapshots', snapshots, 1],
  ['too-many-writes', createRaftPeer({ mustSaveHardState: () => true }), 0],
])('%s', (code, peer: Peer, snapshotEvery) => {
  const disk = { ...CALM_CONFIG.disk, writeMinUs: 10_000, writeMaxUs: 10_000 };
  const schedule = calm({ disk, service: { ...CALM_CONFIG.service, snapshotEvery } });
  expect(runSchedule(raft, schedule).violation).toBeNull();
  expect(runSchedule(peer, schedule).violation).toMatchObject({
    property: 'Economy After Heal',
    code,
  });
});

ciTest('is enabled by the peer or the run, and is not an end-to-end check', () => {
  const silent = { ...hastyHeartbeats, rules: [] };
  expect(runSchedule(silent, calm()).violation).toBeNull();
  expect(runSchedule(hastyHeartbeats, calm({ checks: 'end-to-end' })).violation).toBeNull();
  expect(
    runSchedule(silent, calm({ with: ['Economy After Heal'] })).violation?.message,
  ).toMatchInlineSnapshot(
    `"the cluster had recovered, but n1 sent 204 messages in 1995 ms, while the log grew by 4; expected at most 102"`,
  );
});

test('goes by the heartbeat that an adapter has learned', () => {
  const outcomeAt = (learnedUs) =>
    runSchedule({ ...hastyHeartbeats, adapterTraits: { heartbeatUs: learnedUs } }, calm());
  const { heartbeatUs } = CALM_CONFIG.raft;
  expect(outcomeAt(heartbeatUs).violation?.code).toBe('too-many-messages');
  expect(outcomeAt(heartbeatUs / 5).verdict).toBe('pass');
});

test('a rewound run counts nothing twice', () => {
  const { violation, events } = runSchedule(hastyHeartbeats, calm());
  const simulation = simulate({ peer: hastyHeartbeats, ...calm() });
  simulation.runTo(events - 100);
  const checkpoint = simulation.save();
  for (let i = 0; i < 3; i++) {
    simulation.runTo(Infinity);
    expect(simulation.violation).toEqual(violation);
    simulation.restore(checkpoint);
  }
});

ciTest('waste that needs no fault shrinks to an empty schedule', () => {
  expect(shrink(hastyHeartbeats, calm(), 40)?.best.decisions).toEqual([]);
});

test('a correct leader resends snapshots when heartbeats are much faster than replies', () => {
  const schedule = calm({
    healAtUs: 300_000,
    durationUs: 17_000_000,
    raft: {
      ...CALM_CONFIG.raft,
      electionTimeoutMinUs: 400_000,
      electionTimeoutMaxUs: 800_000,
      heartbeatUs: 4_000,
    },
    network: { ...CALM_CONFIG.network, latencyMinUs: 0, latencyMaxUs: 100_000 },
    service: { ...CALM_CONFIG.service, snapshotEvery: 1 },
  });
  expect(runSchedule(raft, { ...schedule, seed: { high: 0, low: 2 } }).violation).toBeNull();
});
