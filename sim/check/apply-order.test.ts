import { describe, expect, test } from '@jest/globals';
import { rewriting, type RaftEffect } from '../../scenarios/bugs/planting.ts';
import { raft } from '../../raft/index.ts';
import { runSchedule } from '../run.ts';
import { CALM_CONFIG } from '../schedule/config.ts';

/** Returns the first violation when the effects of the built-in Raft are modified. */
function found(changed: (effect: RaftEffect) => RaftEffect | readonly RaftEffect[]): string {
  const schedule = { scenario: 'test', seed: { high: 0, low: 1 }, config: CALM_CONFIG, faults: [] };
  const { violation } = runSchedule(rewriting(raft, changed), schedule);
  return `${violation?.property}: ${violation?.message}`;
}

describe('a server delivers to its service', () => {
  test('no entry twice', () => {
    expect(found((effect) => (effect.type === 'apply' ? [effect, effect] : effect))).toMatch(
      /^Apply Order: n\d gave index 1 to its service again, after index 1\.$/,
    );
  });

  test('every entry', () => {
    expect(
      found((effect) => (effect.type === 'apply' && effect.first === 3 ? [] : effect)),
    ).toMatch(/^Apply Order: n\d gave index 4 to its service right after index 2\.$/);
  });

  test('only entries that it knows to be committed', () => {
    expect(
      found((effect) => {
        if (effect.type !== 'appendEntries') return effect;
        return [effect, { type: 'apply', first: effect.after + 1, entries: effect.entries }];
      }),
    ).toMatch(/^Commit Before Apply: n\d gave index 1 to its service, but has commit index 0\.$/);
  });
});
