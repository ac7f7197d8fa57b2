/** Runs of the lab as recordings. */
import { describe, expect, test } from '@jest/globals';
import { Session } from '../debugger/session.ts';
import { raft } from '../raft/index.ts';
import { shownAt } from '../record/shown/server.ts';
import { show } from '../record/shown/values.ts';
import { errorOf } from '../test/error-of.ts';
import { makeFigure2Raft } from './examples/figure-2-raft.ts';
import { recordLab, recordLabClass } from './record.ts';
import type { ObservedState } from './class-recorder.ts';
import { runLab, runLabClass } from './run.ts';
import { labTestNamed } from './suite/index.ts';

const seed = { high: 0, low: 1 };
const persist = labTestNamed('TestPersist12C')!;
const agree = labTestNamed('TestBasicAgree2B')!;

describe('a class-based peer', () => {
  test('behaves the same when it is recorded', async () => {
    const { run, recording } = await recordLabClass(persist, { make: makeFigure2Raft, seed });
    const bare = await runLabClass(persist, { make: makeFigure2Raft, seed });
    expect([run.hash, run.violation?.message]).toEqual([bare.hash, bare.violation?.message]);
    expect(recording.length).toBe(bare.events);
    expect(recording.violation?.property).toBe('Vote Once');
  });

  test('shows what it did, event by event', async () => {
    const { recording } = await recordLabClass(agree, { make: makeFigure2Raft, seed });
    const { length } = recording;
    const at = (position: number): ObservedState[] =>
      [1, 2, 3].flatMap((id) => (recording.viewAt(id, position) as ObservedState | null) ?? []);
    expect(at(length).filter(({ role }) => role === 'leader')).toHaveLength(1);
    expect(at(length).map(({ lastApplied }) => lastApplied)).toEqual([3, 3, 3]);
    expect(at(10).map(({ lastApplied }) => lastApplied)).toEqual([0, 0, 0]);
    const calls = recording.events.flatMap((_, i) =>
      at(i).flatMap((server) => Object.values(server.calls)),
    );
    expect(calls.some((call) => /^\w+ to n[123]$/.test(call))).toBe(true);
    const applied = recording.events.flatMap(({ effects }) =>
      effects.filter(({ type }) => type === 'apply'),
    );
    expect(applied).toHaveLength(9);
  });

  test('marks what the API of the lab does not reveal as unknown', async () => {
    const { recording } = await recordLabClass(agree, { make: makeFigure2Raft, seed });
    const shown = ['commitIndex', 'lastApplied', 'log.snapshotIndex'].map((name) =>
      show(shownAt(recording, 1, recording.length, name.split('.'))),
    );
    expect(shown).toEqual(['<unknown, inferred 3>', '3', '<unknown, inferred 0>']);
    expect(Object.keys(shownAt(recording, 1, recording.length, ['state']))).toEqual([
      'stored',
      'snapshotBytes',
      'calls',
      'handles',
    ]);
  });

  test('can be read in both directions, but not changed', async () => {
    const { recording } = await recordLabClass(agree, { make: makeFigure2Raft, seed });
    expect(recording.canResume).toBe(false);
    expect(errorOf(() => recording.worldAt(10)).code).toBe('E_USAGE');
    const session = new Session(recording.peer, recording.schedule, recording);
    session.seek(20);
    session.seek(10);
    expect(session.position).toBe(10);
    expect(errorOf(() => session.inject({ kind: 'crash', node: 1 })).code).toBe('E_USAGE');
  });
});

test('a pure peer behaves the same when it is recorded', async () => {
  const { run, recording } = await recordLab(agree, { peer: raft, seed });
  expect(run.hash).toBe((await runLab(agree, { peer: raft, seed })).hash);
  expect(recording.viewAt(1, recording.length)?.commitIndex).toBeGreaterThan(2);
});
