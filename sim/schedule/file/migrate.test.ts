import { expect, test } from '@jest/globals';
import { errorOf } from '../../../test/error-of.ts';
import { CALM_CONFIG } from '../config.ts';
import { LAST_VERSIONED_FORMAT } from './migrate.ts';
import { FORMAT_VERSION, parseScheduleFile, printScheduleFile } from './schedule-file.ts';

/** Reads the configuration of a file of `formatVersion` that has these settings, and has violated `property`. */
function configOf(formatVersion, settings, property = 'Vote Once') {
  const text = printScheduleFile({
    engine: { name: 'raft-sim', version: '0.15.0', semantics: 4 },
    peer: { name: 'raft' },
    schedule: { scenario: 'calm', seed: { high: 0, low: 1 }, config: CALM_CONFIG, faults: [] },
    expect: {
      verdict: 'violation',
      property,
      kind: 'local',
      peer: 1,
      position: 1,
      timeUs: 1,
      hash: '0123456789abcdef',
      checkpoints: [],
    },
  });
  const file = { ...JSON.parse(text), formatVersion, config: { ...CALM_CONFIG, ...settings } };
  return parseScheduleFile(JSON.stringify(file), 'a.json').schedule.config;
}

const MIGRATED = { ...CALM_CONFIG, fileCrashes: 'unstated', fixedWords: true };

const RETIRED = [
  { checksVersion: 5 },
  { gaveUpAt: { isStuck: true } },
  { with: ['Uncorrected Checks'] },
  { without: ['Uncorrected Checks'] },
];

test.each(RETIRED)('an older file loses %j, and a current one is rejected for it', (settings) => {
  expect(configOf(LAST_VERSIONED_FORMAT, settings)).toEqual(MIGRATED);
  expect(errorOf(() => configOf(FORMAT_VERSION, settings))).toMatchObject({
    code: 'E_SCHEMA',
    path: expect.stringMatching(/^config/),
  });
});

test('an older file keeps the rest of its choice of checks', () => {
  const choice = { with: ['Next Beyond Match'], without: ['Won Term'] };
  const stored = { ...choice, with: ['Uncorrected Checks', ...choice.with], checksVersion: 9 };
  expect(configOf(LAST_VERSIONED_FORMAT, stored)).toEqual({ ...MIGRATED, ...choice });
});

test('an older file is still validated', () => {
  expect(errorOf(() => configOf(LAST_VERSIONED_FORMAT, { with: 'Vote Once' })).code).toBe(
    'E_SCHEMA',
  );
});

test.each([
  [2, {}, 'Next Beyond Match', ['Next Beyond Match']],
  [10, { checksVersion: 7 }, 'Voter Keeps Timer', ['Voter Keeps Timer']],
  [10, { without: ['Voter Keeps Timer'] }, 'Voter Keeps Timer', undefined],
  [10, {}, 'Vote Once', undefined],
  [FORMAT_VERSION, {}, 'Voter Keeps Timer', undefined],
])('a file of format %i with %j that has violated %s asks for %j', (format, settings, ...rest) => {
  const [property, asked] = rest;
  expect(configOf(format, settings, property).with).toEqual(asked);
});
