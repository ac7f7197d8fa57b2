import { expect, jest, test } from '@jest/globals';
import type { LogEntry, Peer } from '../contract/peer.ts';
import { raft } from '../raft/index.ts';
import { copying, longRun } from '../test/long-run.ts';
import { diff } from './diff.ts';
import { Recording } from './recording.ts';
import { serverAt, shownBy } from './server.ts';

const CRASH = { kind: 'crash', atUs: 1_450_000, forUs: 20_000, node: 2 } as const;
const SCHEDULE = { ...longRun(750), faults: [CRASH] };

/** Compares the late states and views, in reverse order, with those that the simulation has. */
function expectTrue(recording: Recording): void {
  expect(recording.result.verdict).toBe('pass');
  const expected = [];
  for (let at = recording.length - 2_000; at <= recording.length; at += 7) {
    const { id, state, view } = recording.worldAt(at).nodes[1 + (at % 3)]!;
    expected.push({ at, id, shown: [state, shownBy(view)] });
  }
  for (const { at, id, shown } of expected.toReversed()) {
    const { state, view } = recording.touchAt(id, at);
    expect(diff([state, shownBy(view)], shown).leaves).toEqual([]);
  }
}

test('states with a long log are computed again, silently and with their random numbers', () => {
  let steps = 0;
  const log = jest.spyOn(console, 'log').mockImplementation(() => {});
  const step: Peer['step'] = (config, before, input) => {
    const { state, effects } = copying.step(config, before, input);
    steps++;
    console.log('a step');
    return { state: Object.assign(state!, { drawn: config.chance!.word() }), effects };
  };
  const recording = new Recording({ ...copying, needs: ['chance'], step }, SCHEDULE);
  const late = recording.touchesOf(1).states.filter(({ view }) => view.log.lastIndex > 520);
  steps = 0;
  log.mockClear();
  expect(new Set(late.map(({ state }) => state)).size).toBe(late.length);
  expect(steps / late.length).toBeGreaterThan(0.8);
  expect(steps / late.length).toBeLessThan(1.1);
  expect(log).not.toHaveBeenCalled();
  expectTrue(recording);
});

test('a change in the middle of a long log is recorded', () => {
  const step: Peer['step'] = (config, before, input) => {
    const result = copying.step(config, before, input);
    const state = result.state as { entries: LogEntry[] };
    if (state.entries.length > 600)
      state.entries = state.entries.with(9, { term: 1, command: 'x' });
    return result;
  };
  const recording = new Recording({ ...copying, step }, longRun(700), { strict: false });
  const logs = recording.touchesOf(1).states.map(({ view }) => view.log);
  expect(logs.at(-1)!.lastIndex).toBeGreaterThan(620);
  expect(logs.map((log) => log.entryAt(10)?.command === 'x')).toEqual(
    logs.map((log) => log.lastIndex > 600),
  );
});

test('a state that is its own view does not show its log twice', () => {
  const recording = new Recording(raft, SCHEDULE);
  for (const node of [1, 2, 3]) {
    const { state, log } = serverAt(recording, node, recording.length - 200);
    expect(log!.lastIndex).toBeGreaterThan(520);
    expect(['log', 'progress'].filter((name) => name in state!)).toEqual([]);
  }
  expectTrue(recording);
});
