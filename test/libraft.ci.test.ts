/** The adapter for libraft, against the installed library. CI has Debian's libraft-dev 0.15.0. */
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import type { Peer } from '../contract/index.ts';
import { declarations } from '../examples/libraft/declarations.ts';
import { processPeer } from '../host/process-peer.ts';
import { readForAnyPeer } from '../project/files/read-schedule.ts';
import { Recording } from '../record/recording.ts';
import { runSchedule } from '../sim/run.ts';
import { CALM_CONFIG } from '../sim/schedule/config.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { canCompile, compile } from './c-compiler.ts';
import { temporaryFolder } from './temporary-folder.ts';

const CC = ['cc', '-Wall', '-Werror', '-lraft', '-lcjson'];
const isInstalled = canCompile('libraft', CC, ['raft.h', 'cjson/cJSON.h']);

const defect = (name: string): Schedule =>
  readForAnyPeer(`examples/libraft/defects/${name}.json`).file.schedule;

(isInstalled ? describe : describe.skip)('libraft', () => {
  let peer: Peer;

  beforeAll(() => {
    const program = join(temporaryFolder(), 'adapter');
    compile(CC, 'examples/libraft/adapter.c', program);
    peer = processPeer({ ...declarations, command: [program], startsOver: true });
  });

  test('commits and takes snapshots in a calm run, the same in a reused process', () => {
    const options = { preVote: true, snapshotThreshold: 3, snapshotTrailing: 1 };
    const config = { ...CALM_CONFIG, peers: 3, durationUs: 3_000_000, options };
    const schedule = { scenario: 'calm', seed: { high: 0, low: 1 }, config, faults: [] };
    const { violation, committed, hash } = runSchedule(peer, schedule);
    const recording = new Recording(peer, schedule);
    expect([violation, recording.result.hash]).toEqual([null, hash]);
    expect(committed).toBeGreaterThan(10);
    expect(recording.viewAt(2, recording.length)!.log.snapshotIndex).toBeGreaterThan(3);
  });

  test.each([
    ['acknowledges-unmatched-entries', 'Match Truth'],
    ['transferee-gets-second-vote', 'Vote Once'],
    ['snapshot-keeps-conflict', 'Match Truth'],
    ['snapshot-acknowledged-early', 'Effect Ordering'],
    ['pre-vote-deadlock', 'Liveness After Heal'],
  ])('has the defect %s', (name, property) => {
    expect(runSchedule(peer, defect(name)).violation?.property).toBe(property);
  });

  test("shows the library's trace lines and the adapter's state", () => {
    const recording = new Recording(peer, defect('acknowledges-unmatched-entries'));
    const texts = recording.events.flatMap(({ logs }) => logs.map(({ text }) => text));
    expect(texts).toContainEqual(expect.stringMatching(/^src\/election\.c:\d+ /));
    expect(recording.viewAt(2, recording.length)!.state).toMatchObject({ last_stored: 1 });
  });
});
