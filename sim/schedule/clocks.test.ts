/** Checks that the schedule alone determines whether clocks exceed the drift bound. */
import { expect, test } from '@jest/globals';
import { clocksExceedDrift } from './clocks.ts';
import { CALM_CONFIG, type ClockConfig } from './config.ts';
import type { Fault } from './fault.ts';

function skew(node: number, atUs: number, forUs: number, ratePpm: number): Fault {
  return { kind: 'skew-clock', node, atUs, forUs, ratePpm };
}

const JUMP: Fault = { kind: 'jump-clock', node: 1, atUs: 100, forUs: 0, byUs: 1 };

test.each<[string, ClockConfig, readonly Fault[], boolean]>([
  ['true clocks', { ratePpm: [] }, [], false],
  ['the worst that is drawn for a whole run', { ratePpm: [50_000, -50_000] }, [], false],
  ['more than that', { ratePpm: [0, -50_001] }, [], true],
  ['more than is stated', { ratePpm: [0, 201], driftPpm: 200 }, [], true],
  ['what is known to have strayed', { ratePpm: [], unbounded: true }, [], true],
  ['a jump', { ratePpm: [] }, [JUMP], true],
  ['a jump that never comes', { ratePpm: [] }, [{ ...JUMP, atUs: CALM_CONFIG.healAtUs }], false],
  ['a small skew', { ratePpm: [20_000] }, [skew(1, 5, 10, 30_000)], false],
  ['a skew on top of a rate', { ratePpm: [20_001] }, [skew(1, 5, 10, 30_000)], true],
  ['skews that add up', { ratePpm: [] }, [skew(1, 5, 10, 30_000), skew(1, 9, 1, 30_000)], true],
  ['one after the other', { ratePpm: [] }, [skew(1, 5, 3, 30_000), skew(1, 9, 1, 30_000)], false],
  ['skews of two servers', { ratePpm: [] }, [skew(1, 5, 9, 30_000), skew(2, 6, 1, 30_000)], false],
  ['skews that cancel out', { ratePpm: [-50_000] }, [skew(1, 5, 10, 60_000)], false],
])('%s', (_, clocks, faults, strays) => {
  expect(clocksExceedDrift({ ...CALM_CONFIG, clocks }, faults)).toBe(strays);
});
