/** Every public function that takes options rejects a misspelt one. */
import { expect, test } from '@jest/globals';
import { Cluster, contractCases } from '../api/cluster/index.ts';
import { checkConformance } from '../api/conformance/index.ts';
import {
  emptySchedule,
  runOfSeed,
  runs,
  schedules,
  serviceLaws,
  simulate,
} from '../api/property/index.ts';
import { loadLabPeer, replayRegression } from '../api/regression.ts';
import { blame, drawSwarm, EVERYTHING, runSchedule } from '../api/simulator.ts';
import { Session } from '../debugger/session.ts';
import { runPage } from '../explorer/index.ts';
import * as host from '../host/index.ts';
import { createRaftPeer, fuzz, raft, replicaOf, run, withInvariant } from '../index.ts';
import { goLab, LAB_TESTS, runLab, runLabClass } from '../lab/index.ts';
import { check, readHistory, register } from '../linearizability/index.ts';
import { diff } from '../record/diff.ts';
import { Recording } from '../record/recording.ts';

const schedule = emptySchedule();
const withConfig = (more) => ({ ...schedule, config: { ...schedule.config, ...more } });
const recording = { events: [], peer: raft };
const entry = 'examples/class/adapter.ts';
const oops = 1;

test.each([
  ['run', 'oops', () => run(raft, { seed: 1, oops })],
  ['run, for an undefined value', 'oops', () => run(raft, { seed: 1, oops: undefined })],
  ['fuzz', 'oops', () => fuzz(raft, { oops })],
  ['runs', 'oops', () => runs(raft, { oops })],
  ['runOfSeed', 'oops', () => runOfSeed(raft, 1, { oops })],
  ['simulate', 'oops', () => simulate(raft, schedule, { oops })],
  ['a schedule', 'config.oops', () => simulate(raft, withConfig({ oops }))],
  ['its disk', 'config.disk.oops', () => runSchedule(raft, withConfig({ disk: { oops } }))],
  ['runSchedule', 'oops', () => runSchedule(raft, schedule, { oops })],
  ['schedules', 'oops', () => schedules({ oops })],
  ['its ranges', 'peers.oops', () => schedules({ peers: { oops } })],
  ['emptySchedule', 'raft.oops', () => emptySchedule({ raft: { oops } })],
  ['withInvariant', 'oops', () => withInvariant(raft, { name: 'A', holds: () => true, oops })],
  ['Cluster', 'oops', () => new Cluster(raft, { oops })],
  ['its timeouts', 'raft.oops', () => new Cluster(raft, { raft: { oops } })],
  ['its bootstrap', 'bootstrap.oops', () => new Cluster(raft, { bootstrap: { oops } })],
  ['its crashes', 'survival.oops', () => new Cluster(raft).crash(1, { oops })],
  ['Recording', 'oops', () => new Recording(raft, schedule, { oops })],
  ['contractCases', 'oops', () => contractCases(raft, { oops })],
  ['checkConformance', 'oops', () => checkConformance(raft, { oops })],
  ['loadLabPeer', 'oops', () => loadLabPeer('a.ts', { oops })],
  ['createRaftPeer', 'replaced.oops', () => createRaftPeer({ oops })],
  ['drawSwarm', 'oops', () => drawSwarm(1, 3, { ...EVERYTHING, oops })],
  ['blame', 'oops', () => blame(recording, { oops })],
  ['runPage', 'oops', () => runPage(recording, { oops })],
  ['check', 'limits.oops', () => check(register, [], { oops })],
  ['readHistory', 'oops', () => readHistory('', 'a', { oops })],
  ['hostRaft', 'oops', () => host.hostRaft({ entry, oops })],
  ['hostRaft.sync', 'oops', () => host.hostRaft.sync({ entry, oops })],
  ['its design', 'design', () => host.hostRaft({ entry, design: ['stored-commit'] })],
  ['ownStore', 'oops', () => host.ownStore({ oops })],
  ['processPeer', 'oops', () => host.processPeer({ command: ['cat'], protocol: 2, oops })],
  ['wasmPeer', 'oops', () => host.wasmPeer({ module: 'examples/wasm/raft.wasm', oops })],
  ['etcdPeer', 'features.oops', () => host.etcdPeer({ features: { oops } })],
  ['hashicorpPeer', 'oops', () => host.hashicorpPeer({ oops })],
  ['goroutinePeer', 'oops', () => host.goroutinePeer({ oops })],
  ['goLab', 'oops', () => goLab('.', { oops })],
  ['diff', 'oops', () => diff(1, 2, { oops })],
  ['inject', 'turn.oops', () => new Session(raft, schedule).inject({ kind: 'heal', oops })],
  ['its kind', 'turn.kind', () => new Session(raft, schedule).inject({ kind: 'oops' })],
  ['runUntil', 'direction', () => new Session(raft, schedule).runUntil({ matches() {} }, { oops })],
  ['replicaOf', 'machine.captures', () => replicaOf({ initial: 0, apply() {}, captures() {} })],
  [
    'serviceLaws',
    'service.replicas',
    () => serviceLaws({ apply() {}, request() {}, replicas: {} }),
  ],
  ['runLab', 'oops', () => runLab(LAB_TESTS[0], { peer: raft, seed: 1, oops })],
  ['runLabClass', 'oops', () => runLabClass(LAB_TESTS[0], { make() {}, seed: 1, oops })],
])('in %s', async (_, path, call) => {
  await expect(Promise.resolve().then(call)).rejects.toMatchObject({ code: 'E_USAGE', path });
});

test.each([
  ['runs', (config) => runs(config)],
  ['simulate', (config) => simulate(config, schedule)],
  ['fuzz', (config) => fuzz(config)],
  ['replayRegression', (config) => replayRegression('a.json', config)],
])('in a configuration that is given to %s', (_, call) => {
  const error = expect.objectContaining({ code: 'E_SCHEMA', path: 'invariant' });
  expect(() => call({ peer: raft, invariant: [] })).toThrow(error);
});

test.each([
  ['runs', (options) => runs(raft, options)],
  ['simulate', (options) => simulate(raft, schedule, options)],
  ['fuzz', (options) => fuzz(raft, options)],
])('in `untested` of %s, whose error lists the names', (_, call) => {
  expect(() => call({ untested: ['Vote Once', 'read'] })).toThrow(
    expect.objectContaining({
      path: 'untested[1]',
      message: expect.stringMatching(/'reads'.*'undecided histories'.*'Snapshot Truth'/),
    }),
  );
});

test('a state machine may have members of its own', () => {
  expect(() => replicaOf({ initial: 0, apply() {}, name: 'a', transfer() {} })).not.toThrow();
});
