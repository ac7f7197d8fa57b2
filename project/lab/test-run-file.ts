/**
 * Test run files. One names a failing run of a directory's own Go tests, and everything besides
 * the code that determines it. Like a schedule file, it contains only data.
 */
import { z } from 'zod';
import { jsonText } from '../../lib/errors.ts';
import { relativePath } from '../../lib/portable-paths.ts';
import { MAX_STRING, parseCheckedJson } from '../../sim/schedule/file/checked-json.ts';
import { checkFormat, parseWith } from '../../sim/schedule/file/errors.ts';
import { bool, hash, int, text } from '../../sim/schedule/file/fields.ts';
import { scheduleFileSchema } from '../../sim/schedule/file/schema.ts';
import { TEST_RUN_FORMAT } from '../files/lab-formats.ts';

export const TEST_RUN_VERSION = 2;

/** A Go identifier. It becomes part of file names and of commands. */
export const testName = z.custom<string>(
  (value) => typeof value === 'string' && /^[\p{L}\p{Nd}_]{1,200}$/u.test(value),
  { error: 'the name of a Go test' },
);

/** What determines a run besides the code, the test and the seed. */
export const runConditions = {
  /** Such as `go1.26.3`. */
  toolchain: text(100),
  /** Files and journals up to 0.15.0 hold the version of their scheduler. It has no effect. */
  scheduler: int(1, 1_000_000).optional(),
  race: bool,
};

/** `site` is a place such as `config.go:580`, or empty. */
export const failureFields = { kind: text(100), site: text(MAX_STRING), message: text(MAX_STRING) };

const { shape } = scheduleFileSchema;

const schema = z.strictObject({
  format: shape.format,
  formatVersion: shape.formatVersion,
  engine: shape.engine,
  /** As it was given to `--peer`. */
  directory: text(4_096),
  code: hash,
  ...runConditions,
  test: testName,
  seed: shape.seed,
  expect: z.strictObject({ ...failureFields, hash }),
});

export type TestRunFile = Omit<z.infer<typeof schema>, 'format' | 'formatVersion'>;

/** `source` names the file in errors. Throws only RaftSimError, as `parseScheduleFile` does. */
export function parseTestRunFile(input: string, source: string): TestRunFile {
  const parsed = parseCheckedJson(input, source, 'a run of a Go test');
  checkFormat(parsed, source, TEST_RUN_FORMAT, TEST_RUN_VERSION);
  return parseWith(schema, parsed, source);
}

export function printTestRunFile(file: TestRunFile): string {
  const fields = { ...file, directory: relativePath(file.directory) };
  return `${jsonText({ format: TEST_RUN_FORMAT, formatVersion: TEST_RUN_VERSION, ...fields }, 2)}\n`;
}
