/**
 * Tests thousands of damaged schedule files. Each is either read as a schedule that can be saved
 * and run, or rejected with an error that gives the location and reason. MUTANTS=20000 tries more.
 */
import { describe, expect, test } from '@jest/globals';
import { mutantOf } from '../../../test/mutate.ts';
import { validScheduleFiles } from '../../../test/schedule-files.ts';
import { raft } from '../../../raft/index.ts';
import { ExitCode, exitCodeFor } from '../../../cli/output/exit-codes.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { runSchedule } from '../../run.ts';
import type { Schedule } from '../schedule.ts';
import { parseScheduleFile, printScheduleFile, type ScheduleFile } from './schedule-file.ts';
import { sized } from '../../../test/tier.ts';
import { ciTest } from '../../../test/tiered-test.ts';

const MUTANTS = Number(process.env['MUTANTS'] ?? sized(300));
const MAX_EVENTS = 2_000;

const files = validScheduleFiles();

/** Cuts accepted runs short to save time; their events stay the same. */
function cutShort(schedule: Schedule): Schedule {
  const { config } = schedule;
  const { maxEvents, maxEventsPerInstant } = config.limits;
  const limits = { maxEvents: Math.min(maxEvents, MAX_EVENTS), maxEventsPerInstant };
  return { ...schedule, config: { ...config, limits } };
}

/** Returns the file, or null if it was rejected with a typed error. Rethrows any other error. */
function read(text: string): ScheduleFile | null {
  try {
    return parseScheduleFile(text, 'x.json');
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    expect([exitCodeFor(error), error.found === '', error.expected === '']).toEqual([
      ExitCode.BadInput,
      false,
      false,
    ]);
    expect(error.expected).not.toMatch(/invalid/i);
    expect(error.message).not.toMatch(/[\u{0}-\u{1f}\u{7f}-\u{9f}\u{202e}]/u);
    return null;
  }
}

function examine(text: string): 'refused' | 'run' {
  const file = read(text);
  if (file === null) return 'refused';
  const printed = printScheduleFile(file);
  const again = parseScheduleFile(printed, 'x.json');
  expect(again).toEqual(file);
  expect(printScheduleFile(again)).toBe(printed);
  runSchedule(raft, cutShort(file.schedule));
  return 'run';
}

describe('damaged schedule files', () => {
  test('are derived from files that can be read and run', () => {
    expect(files.map(examine)).toEqual(files.map(() => 'run'));
  });

  ciTest(`are rejected with a reason, or can be saved and run (${MUTANTS} of them)`, () => {
    const counts = { refused: 0, run: 0 };
    for (let number = 0; number < MUTANTS; number++) {
      const which = number % files.length;
      const text = mutantOf(files, which, number);

      try {
        counts[examine(text)]++;
      } catch (error) {
        throw new Error(`mutant ${number} of file ${which}:\n${text.slice(0, 5_000)}`, {
          cause: error,
        });
      }
    }
    // Some mutants are accepted and some rejected, so both paths are tested.
    expect(counts.run).toBeGreaterThan(MUTANTS / 20);
    expect(counts.refused).toBeGreaterThan(MUTANTS / 4);
  });
});
