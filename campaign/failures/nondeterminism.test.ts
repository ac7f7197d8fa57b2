/** Locates the point at which runs that should be identical diverge. */
import { randomInt } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { NONE } from '../../contract/peer.ts';
import { raft } from '../../raft/index.ts';
import { Recording } from '../../record/recording.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { errorOf } from '../../test/error-of.ts';
import { findDivergence } from './nondeterminism.ts';
import { replay } from './replay.ts';

const schedule: Schedule = {
  scenario: 'test',
  seed: { high: 0, low: 5 },
  config: { ...CALM_CONFIG, peers: 3, healAtUs: 1_000_000, durationUs: 1_000_000 },
  faults: [],
};

/** The built-in Raft, with heartbeats timed by a source of randomness that no guard detects. */
const moody: typeof raft = {
  ...raft,
  step(config, state, input) {
    const { state: next, effects } = raft.step(config, state, input);
    if (state.role !== 'leader') return { state: next, effects };
    const changed = effects.map((effect) =>
      effect.type === 'setTimer' ? { ...effect, maxUs: effect.maxUs + randomInt(1e5) } : effect,
    );
    return { state: next, effects: changed };
  },
};

test('a deterministic run has no divergence', () => {
  expect(findDivergence(raft, schedule).parting).toBeNull();
});

test('reports the first differing result by event, server and field', () => {
  const { parting } = findDivergence(moody, schedule);
  expect(parting.field).toBe('setTimer.maxUs');
  expect(parting.first).not.toBe(parting.second);
  const recording = new Recording(raft, schedule);
  const first = recording.events.findIndex(
    ({ node, effects }, number) =>
      node !== NONE &&
      recording.viewAt(node, number)?.role === 'leader' &&
      effects.some(({ type }) => type === 'setTimer'),
  );
  expect(parting).toMatchObject({ event: first, server: recording.events[first]!.node });
  const { code, message } = errorOf(() => replay(moody, schedule, 'seed 5'));
  expect(code).toBe('E_NONDETERMINISM');
  expect(message).toMatch(
    new RegExp(
      `^seed 5: at event ${first}, n${parting.server} with .*, setTimer.maxUs: found \\d+ in`,
    ),
  );
});
