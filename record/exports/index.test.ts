import { execFileSync } from 'node:child_process';
import { describe, expect, test } from '@jest/globals';
import { readSchedule } from '../../project/files/read-schedule.ts';
import { packageVersion } from '../../lib/node/package-version.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { printable } from '../../lib/errors.ts';
import { errorOf } from '../../test/error-of.ts';
import { recordingOf, scheduleOf } from '../../test/recordings.ts';
import { Recording } from '../recording.ts';
import { allExports, exportNamed } from './index.ts';
import { MAIN } from '../../test/program.ts';
import type { AnyRecording } from './format/options.ts';
import { leading } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';

/** A run whose clients send C0 and C1 terminal control codes and text direction overrides. */
const hostile = ((): AnyRecording => {
  const { file, scenario } = readSchedule('scenarios/regressions/figure-8.json');
  const command = '\u{1b}]0;owned\u{7}\u{9b}31m\u{202e}\u{e0041}';
  const decisions = file.schedule.decisions!.map((each) =>
    each.do === 'propose' ? { ...each, command: { [command]: command } } : each,
  );
  return new Recording(scenario.peer, { ...file.schedule, decisions });
})();

const NAMES = allExports().map(({ name }) => name);

describe('the same run gives the same bytes in another process, time zone and language', () => {
  ciTest.each(leading(NAMES, 2, 2))('%s', (name) => {
    const format = exportNamed(name)!;
    const sample = ['canary', 2, 5] as const;
    const recording: AnyRecording = new Recording(
      scenarioNamed('canary')!.peer,
      scheduleOf(sample),
    );
    const here = format.print(recording, { version: packageVersion() });
    const there = execFileSync(
      process.execPath,
      [MAIN, 'export', name, '2', '--scenario', 'canary'],
      {
        encoding: 'utf8',
        env: { ...process.env, LANG: 'tr_TR.UTF-8', LC_ALL: 'tr_TR.UTF-8', TZ: 'Asia/Tokyo' },
        maxBuffer: 64 * 1024 * 1024,
      },
    );
    expect(there === here).toBe(true);
  });
});

describe.each(NAMES)('%s', (name) => {
  const format = exportNamed(name)!;

  test('a run that ends before its first event can be exported', () => {
    const { peer } = scenarioNamed('calm')!;
    const throwing = {
      ...peer,
      init(): never {
        throw new Error('no');
      },
    };
    const recording: AnyRecording = new Recording(throwing, scheduleOf(['calm', 1, 3]));
    expect([recording.length, recording.violationAt]).toEqual([0, -1]);
    expect(format.print(recording, {})).toMatch(/^$|\n$/);
  });

  test('ends with exactly one newline and contains no stray line terminators', () => {
    const text = format.print(recordingOf(['chaos', 1, 3]), { from: 10, to: 80 });
    expect(text).toMatch(/[^\n]\n$/);
    expect(text).not.toMatch(/[\r\u{2028}\u{2029}]/u);
    expect(text).not.toContain('undefined');
    expect(text).not.toContain('[object');
  });

  test('contains no terminal control codes, whatever clients send', () => {
    const text = format.print(hostile, {});
    expect(text.replaceAll('\n', '')).toBe(printable(text.replaceAll('\n', '')));
  });

  test('an invalid window is rejected', () => {
    const recording = recordingOf(['chaos', 1, 3]);
    const refused = (options: { readonly from?: number; readonly to?: number }): string =>
      errorOf(() => format.print(recording, options)).code;
    expect(refused({ from: 5, to: 4 })).toBe('E_USAGE');
    expect(refused({ from: recording.length })).toBe('E_USAGE');
  });
});

test('formats have names, extensions and descriptions', () => {
  expect(new Set(allExports().map(({ name }) => name)).size).toBe(allExports().length);
  for (const { name, extension, description } of allExports()) {
    expect(name).toMatch(/^[a-z]+(?:-[a-z]+)*$/);
    expect(extension).toMatch(/^[a-z.]+$/);
    expect(description.length).toBeLessThan(90);
  }
  expect(exportNamed('nothing')).toBeUndefined();
});
