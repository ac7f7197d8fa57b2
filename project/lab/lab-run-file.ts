/**
 * Lab run files. One stores the test, seed, peer and outcome of a run of the 6.824 lab. The test
 * script decides everything else, so opening the file repeats the run. Like a schedule file, it
 * contains only data.
 */
import { z } from 'zod';
import { formatSeed, parseSeed, type Seed } from '../../sim/random/choose.ts';
import { describeValue, didYouMean, jsonText, RaftSimError } from '../../lib/errors.ts';
import { withRelativeFile } from '../../lib/portable-paths.ts';
import type { LabTest } from '../../lab/suite/lab-test.ts';
import { ALL_LAB_TESTS, testOfAnyEdition } from '../../lab/suite/index.ts';
import { checkOutcome } from '../../sim/schedule/file/checks.ts';
import { MAX_STRING, parseCheckedJson } from '../../sim/schedule/file/checked-json.ts';
import { checkFormat, fieldOf, parseWith } from '../../sim/schedule/file/errors.ts';
import { text } from '../../sim/schedule/file/fields.ts';
import { list } from '../../sim/schedule/file/list.ts';
import { migrateRules } from '../../sim/schedule/file/migrate.ts';
import type { Expectation, ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { scheduleFileSchema } from '../../sim/schedule/file/schema.ts';

export const LAB_RUN_FORMAT = 'raft-sim/lab-run';
export const LAB_RUN_VERSION = 4;

/** The last format that could choose the checks of a release. */
const LAST_VERSIONED_FORMAT = 3;

export interface LabRunFile extends Pick<ScheduleFile, 'engine' | 'peer'> {
  readonly test: LabTest;
  readonly seed: Seed;
  /** The names of the disabled checks. Version 1 has none. */
  readonly without?: readonly string[] | undefined;
  /** Has no checkpoints. If only the test's own assertion failed, `property` is the test's name. */
  readonly expect: Expectation;
}

const { shape } = scheduleFileSchema;

const schema = z.strictObject({
  format: shape.format,
  formatVersion: shape.formatVersion,
  engine: shape.engine,
  peer: shape.peer,
  test: text(100),
  seed: shape.seed,
  without: list(text(MAX_STRING)).optional(),
  expect: shape.expect.unwrap().omit({ checkpoints: true }),
});

/** `source` names the file in errors. Throws only RaftSimError, as `parseScheduleFile` does. */
export function parseLabRunFile(input: string, source: string): LabRunFile {
  const stored = parseCheckedJson(input, source, 'a run of the lab');
  checkFormat(stored, source, LAB_RUN_FORMAT, LAB_RUN_VERSION);
  const isOld = Number(fieldOf(stored, 'formatVersion')) <= LAST_VERSIONED_FORMAT;
  const parsed = isOld ? migrateRules(stored) : stored;
  const data = parseWith(schema, parsed, source);
  const test = testOfAnyEdition(data.test);
  if (test === undefined) {
    const names = ALL_LAB_TESTS.map(({ name }) => name);
    throw new RaftSimError('E_SCHEMA', {
      source,
      path: 'test',
      found: describeValue(data.test),
      expected: 'the name of a test of the lab, as shown by raft-sim list',
      hint: didYouMean(data.test, names),
    });
  }
  const outcome = { ...data.expect, checkpoints: [] };
  checkOutcome(outcome, test.servers, source);
  return {
    engine: data.engine,
    peer: data.peer,
    test,
    seed: parseSeed(data.seed)!,
    ...(data.without && { without: data.without }),
    expect: outcome,
  };
}

/** The text of the file, fields in a fixed order. */
export function printLabRunFile(file: LabRunFile): string {
  const { checkpoints: _, ...outcome } = file.expect;
  const fields = {
    format: LAB_RUN_FORMAT,
    formatVersion: LAB_RUN_VERSION,
    engine: file.engine,
    peer: withRelativeFile(file.peer),
    test: file.test.name,
    seed: formatSeed(file.seed),
    without: file.without?.length === 0 ? undefined : file.without,
    expect: outcome,
  };
  return `${jsonText(fields, 2)}\n`;
}
