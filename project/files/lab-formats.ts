/**
 * Recognises the lab's two file formats: lab runs, and runs of a directory's own Go tests. Their
 * parsers are in project/lab/. Every command must tell such a file from a schedule without them.
 */
import { RaftSimError } from '../../lib/errors.ts';
import { readStart, readTextFile } from './read-text.ts';

export const TEST_RUN_FORMAT = 'raft-sim/go-test-run';

/** Such a file is far smaller, so large schedules need not be read. */
const MAX_BYTES = 65_536;

/** The name of the format that a text declares, whatever the order of its fields. */
function formatOf(input: string): string | undefined {
  return /"format"\s*:\s*"raft-sim\\?\/([a-z-]+)"/.exec(input)?.[1];
}

/** Whether `input` is a lab run file, even a damaged one. */
export function isLabRun(input: string): boolean {
  return formatOf(input) === 'lab-run';
}

/** Whether a command's `target` is such a file. False if unreadable; the caller reports that. */
export function isLabRunFile(target: string): boolean {
  if (/^[0-9]+$/.test(target)) return false;
  try {
    const format =
      formatOf(readStart(target, 'a file')) ?? formatOf(readTextFile(target, 'a file'));
    return format === 'lab-run';
  } catch {
    return false;
  }
}

/** Whether `input` is a test run file, even a damaged one. */
export function isTestRun(input: string): boolean {
  return formatOf(input) === 'go-test-run';
}

/** False if the file is unreadable; whoever opens it reports that. */
export function isTestRunFile(path: string): boolean {
  try {
    return isTestRun(readTextFile(path, 'a file', MAX_BYTES));
  } catch {
    return false;
  }
}

/** The error for a test run file that was given to any command but `replay` and `explore`. */
export function testRunIsNoSchedule(source: string): RaftSimError {
  return new RaftSimError('E_USAGE', {
    source,
    found: "a run of a directory's own Go tests",
    expected: 'a schedule file',
    message: `this command cannot work on ${source}: it is a run of a directory's own Go tests, which only replay and explore open`,
    hint: 'For failures that can be shrunk, stepped through and saved, run fuzz --peer with the directory of the Raft.',
  });
}
