import { expect, test } from '@jest/globals';
import { Session } from '../../debugger/session.ts';
import { raft } from '../../raft/index.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { recordScenario } from '../testing.ts';
import { recordingOfBug } from '../../test/marked-bugs.ts';
import { alignWithParent, Engine } from './engine.ts';

test('the first difference is the branch point, even if an adversary acted earlier', () => {
  const parent = recordScenario('chaos', 4, { maxEvents: 300 });
  const { number, message } = parent.events.findLast(
    ({ name, discarded }) => name === 'deliver' && discarded === null,
  )!;
  expect(
    parent.events
      .slice(0, number)
      .some(({ name, crashes }) => name !== 'crash' && crashes.length > 0),
  ).toBe(true);
  const session = new Session(parent.peer, parent.schedule, parent);
  session.seek(number);
  const { recording, origin } = session.inject({ kind: 'drop', message });
  const { rows, first } = alignWithParent(parent, recording);
  // The branch goes on with its pending work, which is listed before the event that it lacks.
  expect(rows.slice(first, first + 2)).toEqual([
    { a: -1, b: origin!.here, same: false },
    { a: number, b: -1, same: false },
  ]);
});

test('an added crash has no counterpart, and neither has the later crash that it prevents', () => {
  const { peer, schedule, events } = recordingOfBug('wiped-disk');
  const { number, node } = events.find(({ name }) => name === 'crash')!;
  const engine = new Engine(peer, { schedule, commands: [] });
  const { rows, first } = engine.branch(0, {
    position: 1,
    turn: { kind: 'crash', node },
  }).alignment;
  expect(rows[first]).toEqual({ a: -1, b: 1, same: false });
  expect(rows.find(({ a }) => a === number)!.b).toBe(-1);
});

test('the crash with which a heal phase begins is the same crash in both runs', () => {
  const config = { ...CALM_CONFIG, peers: 3, healAtUs: 1, durationUs: 6_100_000, lostForGood: [2] };
  const seed = { high: 0, low: 1 };
  const schedule = { scenario: 'test', seed, config: { ...config, recovery: 'calm' }, faults: [] };
  const session = new Session(raft, schedule);
  const parent = session.recording;
  const branch = session.inject({ kind: 'propose', node: 1, command: 'x' }).recording;
  const [a, b] = [parent, branch].map(({ events }) =>
    events.findIndex((e) => e.crashes.length > 0),
  );
  expect(alignWithParent(parent, branch).rows).toContainEqual({ a, b, same: true });
});

test("the events of a branch's recovery do not stand in for earlier ones", () => {
  const parent = recordingOfBug('wiped-disk');
  const session = new Session(parent.peer, parent.schedule, parent);
  const branch = session.inject({ kind: 'crash', node: 1 }).recording;
  const heal = branch.events.findIndex(({ name }) => name === 'heal');
  expect(alignWithParent(parent, branch).rows.filter(({ a, b }) => a >= 0 && b > heal)).toEqual([]);
});
