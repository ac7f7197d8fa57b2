import { describe, expect, test } from '@jest/globals';
import { rewriting, type RaftEffect } from '../../scenarios/bugs/planting.ts';
import { raft } from '../../raft/index.ts';
import { runSchedule } from '../run.ts';
import { CALM_CONFIG } from '../schedule/config.ts';

/** The first finding when our Raft's effects are changed. */
function found(changed: (effect: RaftEffect) => RaftEffect | readonly RaftEffect[]): string {
  const schedule = { scenario: 'test', seed: { high: 0, low: 1 }, config: CALM_CONFIG, faults: [] };
  const { violation } = runSchedule(rewriting(raft, changed), schedule);
  return `${violation?.property}: ${violation?.message}`;
}

describe('what a server gives to its service', () => {
  test('is each entry once', () => {
    expect(found((effect) => (effect.type === 'apply' ? [effect, effect] : effect))).toMatch(
      /^Apply Order: n\d gave index 1 to its service again, after index 1\.$/,
    );
  });

  test('is every entry', () => {
    expect(
      found((effect) => (effect.type === 'apply' && effect.first === 3 ? [] : effect)),
    ).toMatch(/^Apply Order: n\d gave index 4 to its service right after index 2\.$/);
  });

  test('is committed, as far as it knows itself', () => {
    expect(
      found((effect) => {
        if (effect.type !== 'appendEntries') return effect;
        return [effect, { type: 'apply', first: effect.after + 1, entries: effect.entries }];
      }),
    ).toMatch(/^Commit Before Apply: n\d gave index 1 to its service, but has commit index 0\.$/);
  });
});
