/** Runs one test of a build with one seed, in a process of its own. */
import { spawn, type ChildProcess } from 'node:child_process';
import { lstatSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RaftSimError } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import { describePolicy, encodePolicy, policyOf } from './policy.ts';
import { RunReader } from './records.ts';
import type { TestBuild, TestCommand, TestRun, TestRunOptions } from './types.ts';

/** The real time for which code without scheduling points may run, in seconds. */
const PATIENCE_S = 60;

/** Returns what makes the binary of a build repeat a run, such as under a debugger. */
export function testCommand(build: TestBuild, test: string, seed: bigint): TestCommand {
  return {
    args: [`-test.run=^${test}$`, '-test.v', '-test.parallel=4'],
    env: { RAFT_SIM_SCHEDULE: encodePolicy(policyOf(test, seed, build), build) },
  };
}

/** The processes that are running, and their temporary directories. */
const running = new Map<ChildProcess, string>();

function release(child: ChildProcess, onFiles?: TestRunOptions['onFiles']): void {
  child.kill('SIGKILL');
  const scratch = running.get(child)!;
  const files = onFiles === undefined ? [] : filesIn(scratch);
  if (files.length > 0) onFiles!(files);
  else rmSync(scratch, { recursive: true, force: true, maxRetries: 3 });
  running.delete(child);
  if (running.size === 0) process.off('exit', releaseAll);
}

function filesIn(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => lstatSync(path).isFile())
    .toSorted();
}

function releaseAll(): void {
  for (const child of running.keys()) release(child);
}

/**
 * Runs `test` with `seed`, an integer from 0 to 2^64-1. Throws RaftSimError E_USAGE if the build has
 * no such test.
 */
export async function runTest(
  build: TestBuild,
  test: string,
  seed: bigint,
  options: TestRunOptions = {},
): Promise<TestRun> {
  if (!build.tests.includes(test)) {
    const details = { found: `no test ${test}`, expected: `one of ${build.tests.join(', ')}` };
    throw new RaftSimError('E_USAGE', { source: build.directory, ...details });
  }
  const { onEvent, isWatched = false } = options;
  const { args, env } = testCommand(build, test, seed);
  const RAFT_SIM_EXPLAIN = isWatched ? '2' : onEvent === undefined ? '' : '1';
  const GORACE = `atexit_sleep_ms=0 exitcode=0${isWatched ? ' report_bugs=0' : ''}`;
  const child = start(build, { args, env: { ...env, RAFT_SIM_EXPLAIN, GORACE } });
  const reader = new RunReader(build, test, options);
  child.stderr?.setEncoding('utf8').on('data', (chunk: string) => reader.read(chunk));

  let stopped: string | null = null;
  const stop = (why: string, signal: NodeJS.Signals): void => {
    stopped ??= why;
    child.kill(signal);
  };
  const abort = (): void => stop('the run was interrupted', 'SIGKILL');
  options.signal?.addEventListener('abort', abort);
  if (options.signal?.aborted === true) abort();
  // Ticks are counted, because a machine that was asleep has not been waiting.
  let [signs, silentS] = [0, 0];
  const watchdog = setInterval(() => {
    silentS = signs === reader.signsOfLife ? silentS + 1 : 0;
    signs = reader.signsOfLife;
    const why = `the scheduler did not run for ${PATIENCE_S} s of real time`;
    // Go answers SIGQUIT with a stack trace.
    if (silentS >= PATIENCE_S) stop(why, stopped === null ? 'SIGQUIT' : 'SIGKILL');
  }, 1000);

  try {
    const mishap = await ending(child);
    const verdict = reader.finish(stopped ?? mishap, stopped !== null);
    return { ...verdict, ...reader.state, policy: describePolicy(policyOf(test, seed, build)) };
  } finally {
    clearInterval(watchdog);
    options.signal?.removeEventListener('abort', abort);
    release(child, options.onFiles);
  }
}

function start({ binary }: TestBuild, { args, env }: TestCommand): ChildProcess {
  const scratch = mkdtempSync(join(tmpdir(), 'raft-sim-test-'));
  const child = spawn(binary, args, {
    env: {
      ...process.env,
      ...env,
      RAFT_SIM_RECORDS: '1',
      TMPDIR: scratch,
      TMP: scratch,
      GOTRACEBACK: 'single',
    },
    stdio: ['ignore', 'ignore', 'pipe'],
    // Ctrl-C at the terminal is for the campaign. The binary ends when nobody reads its output.
    detached: process.platform !== 'win32',
  });
  if (running.size === 0) process.on('exit', releaseAll);
  running.set(child, scratch);
  return child;
}

/** Resolves to null if the process ends with status 0, and otherwise to what happened. */
function ending(child: ChildProcess): Promise<string | null> {
  return new Promise((resolve) => {
    child.on('error', (error) => resolve(`the test did not start: ${describeSystemError(error)}`));
    child.on('close', (status, signal) => {
      if (signal !== null) resolve(`the process was killed by ${signal}`);
      else resolve(status === 0 ? null : `the process ended with status ${status}`);
    });
  });
}
