import { describe, expect, test } from '@jest/globals';
import type { OptionValues } from '../../contract/index.ts';
import { raft } from '../../raft/index.ts';
import { sized } from '../../test/tier.ts';
import { tuned } from '../../test/peers/tuned.ts';
import { drawSwarm, EVERYTHING } from '../faults/swarm.ts';
import { runSchedule, type RunResult } from '../run.ts';
import { parseScheduleFile, printScheduleFile } from '../schedule/file/schedule-file.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { drawOptions } from '../faults/adapt-to-peer.ts';
import { ciTest } from '../../test/tiered-test.ts';

function drawn(low: number, options?: OptionValues): Schedule {
  const seed = { high: 0, low };
  const { config, faults } = drawSwarm(seed, 3, EVERYTHING);
  return { scenario: 'chaos', seed, faults, config: { ...config, options } };
}

function run(low: number, options?: OptionValues): RunResult {
  return runSchedule(tuned, drawn(low, options));
}

describe('peer options', () => {
  test('have their defaults unless the schedule sets them, and reach the peer', () => {
    const { hash } = run(1);
    expect(run(1, { patience: 1 }).hash).toBe(hash);
    expect(run(1, { patience: 2 }).hash).not.toBe(hash);
  });

  ciTest('are drawn independently from their candidate values, and none causes a violation', () => {
    const seen = new Set<string>();
    for (let low = 1; low <= sized(20); low++) {
      const options = drawOptions(tuned, { high: 0, low });
      seen.add(JSON.stringify(options));
      expect([low, run(low, options).violation?.message]).toEqual([low, undefined]);
    }
    expect(seen.size).toBe(6);
  });

  test('are part of a schedule file', () => {
    const schedule = drawn(1, { patience: 3, verbose: true });
    const engine = { name: 'raft-sim', version: '0.1.0', semantics: 3 };
    const text = printScheduleFile({ engine, peer: { name: 'tuned' }, schedule, expect: null });
    expect(parseScheduleFile(text, 'x.json').schedule.config.options).toEqual({
      patience: 3,
      verbose: true,
    });
  });

  test.each<[OptionValues, string]>([
    [{ patients: 2 }, 'found an option that it does not have, expected one of patience, verbose'],
    [{ patience: 'much' }, 'at config.options.patience: found "much", expected a number'],
    [{ constructor: 1 }, 'found an option that it does not have'],
  ])('are rejected if invalid: %j', (options, message) => {
    expect(() => run(1, options)).toThrow(message);
  });

  test('are rejected for a peer that has none', () => {
    expect(() => runSchedule(raft, drawn(1, { patience: 1 }))).toThrow('expected none');
  });
});
