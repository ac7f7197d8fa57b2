/** Recognises test run files. It is separate from their parser, because every command loads it. */
import { RaftSimError } from '../../lib/errors.ts';
import { readTextFile } from './read-text.ts';

export const TEST_RUN_FORMAT = 'raft-sim/go-test-run';

/** Such a file is far smaller, so large schedules need not be read. */
const MAX_BYTES = 65_536;

/** Whether `input` is a test run file, even a damaged one. */
export function isTestRun(input: string): boolean {
  return /"format"\s*:\s*"raft-sim\\?\/([a-z-]+)"/.exec(input)?.[1] === 'go-test-run';
}

/** False if the file is unreadable; whoever opens it reports that. */
export function isTestRunFile(path: string): boolean {
  try {
    return isTestRun(readTextFile(path, 'a file', MAX_BYTES));
  } catch {
    return false;
  }
}

/** The error for a test run file that was given to any command but `replay`. */
export function testRunIsNoSchedule(source: string): RaftSimError {
  return new RaftSimError('E_USAGE', {
    source,
    found: "a run of a directory's own Go tests",
    expected: 'a schedule file',
    message: `this command cannot work on ${source}: it is a run of a directory's own Go tests, which only replay repeats`,
    hint: 'For failures that can be shrunk, stepped through and saved, run fuzz --peer with the directory of the Raft.',
  });
}
