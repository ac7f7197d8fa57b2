/**
 * Shrinks a failing schedule and keeps the smallest one so far in a file. Even if the process is
 * killed, that file is complete and fails.
 */
import { existsSync } from 'node:fs';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import {
  shrink,
  shrinking,
  type ShrinkProgress,
  type ShrinkResult,
} from '../../search/shrink/shrink.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import type { Failing } from '../../search/shrink/trial.ts';
import { findNecessity } from '../../record/counterexample/necessity.ts';
import {
  buildCounterexample,
  type CounterexampleTrace,
} from '../../record/counterexample/counterexample.ts';
import { isReplaceable, writeArtefactTo } from '../../project/files/artefact.ts';
import { readSchedule } from '../../project/files/read-schedule.ts';
import { fileOfRun, recordRun, type RecordedRun } from '../../project/files/recorded-run.ts';

/** How often to yield to signal handlers and the progress bar. */
const YIELD_MS = 50;
/** How often the smallest schedule so far is written. */
const WRITE_EVERY_MS = 2_000;
/** The budget of runs for finding which steps of the result are necessary. */
const NECESSITY_RUNS = 1_000;
/** Longer counterexamples skip that analysis. */
const MAX_ANALYSED_STEPS = 300;
/** The analysis takes about this many runs per step, and gets at most this share of the time. */
const NECESSITY_RUNS_PER_STEP = 2;
const NECESSITY_SHARE = 0.25;

export interface ShrinkRequest {
  readonly scenario: Scenario;
  readonly schedule: Schedule;
  /** Names the schedule in errors. */
  readonly source: string;
  /** The path of the result. */
  readonly output: string;
  readonly maxRuns: number;
  /**
   * Wall-clock time for the search and the analysis of its result, after which only the few runs
   * that record the result remain; undefined for no limit.
   */
  readonly timeMs: number | undefined;
  /** Whether to continue from the output file, if it exists. */
  readonly resume: boolean;
}

export interface ShrinkHost {
  /** A monotonic clock. */
  nowMs(): number;
  /** Requests an early stop. The smallest schedule so far is kept. */
  readonly interrupt: AbortSignal;
  onProgress(progress: ShrinkProgress): void;
}

export interface ShrinkReport {
  readonly result: ShrinkResult;
  /** A recording of the shrunk run. */
  readonly recorded: RecordedRun;
  readonly story: CounterexampleTrace;
  readonly interrupted: boolean;
  /** Whether the time ran out before the budget of runs did. */
  readonly timeIsUp: boolean;
  /** Whether `result.best` comes from an earlier shrink, which got further than this one. */
  readonly isEarlier: boolean;
}

/**
 * Throws RaftSimError: E_USAGE if the schedule does not fail, E_WRITE if the result cannot be
 * written.
 */
export async function shrinkFailure(
  request: ShrinkRequest,
  host: ShrinkHost,
): Promise<ShrinkReport> {
  const { scenario, maxRuns, timeMs = Infinity, source } = request;
  const startMs = host.nowMs();
  const isLate = (): boolean => host.nowMs() - startMs >= timeMs;
  const schedule = request.resume ? resumed(request) : request.schedule;
  const steps = shrinking(scenario.peer, schedule, maxRuns);
  const keepsBest = isReplaceable(request.output);
  const earlier = keepsBest ? earlierResult(request) : null;
  let written: Schedule | null = null;
  let wroteMs = -Infinity;
  let yieldedMs = host.nowMs();
  let last: ShrinkProgress | null = null;
  for (;;) {
    const step = steps.next();
    if (step.done === true) {
      if (step.value === null) throw notFailing(source);
      return finish(request, step.value, earlier, isLate, false);
    }
    last = step.value;
    const now = host.nowMs();
    const isDue = last.best.schedule !== written && now - wroteMs >= WRITE_EVERY_MS;
    if (isDue && keepsBest && !isSmaller(earlier, last.best)) {
      written = last.best.schedule;
      wroteMs = now;
      write(request, recordRun(scenario.peer, written), written);
    }
    if (now - yieldedMs < YIELD_MS) continue;
    host.onProgress(last);
    await new Promise((resolve) => {
      setImmediate(resolve);
    });
    yieldedMs = host.nowMs();
    const { aborted } = host.interrupt;
    const elapsedMs = yieldedMs - startMs;
    const reserveMs = Math.min(NECESSITY_SHARE * timeMs, analysisMs(last, elapsedMs));
    if (!aborted && elapsedMs + reserveMs < timeMs) continue;
    const { runs, best, first, eventsGiven } = last;
    const result = { first, eventsGiven, best, runs, isMinimal: false };
    return finish(request, result, earlier, isLate, aborted, !aborted);
  }
}

/** Estimates the time that the analysis of the best result needs, from the runs so far. */
function analysisMs({ best, runs }: ShrinkProgress, elapsedMs: number): number {
  const steps = best.decisions.length;
  return steps > MAX_ANALYSED_STEPS ? 0 : (NECESSITY_RUNS_PER_STEP * steps * elapsedMs) / runs;
}

/** The result of an earlier shrink, if there is one. It must fail with the same signature. */
function resumed({ scenario, schedule, output, source }: ShrinkRequest): Schedule {
  if (!existsSync(output)) return schedule;
  const { file } = readSchedule(output);
  const { peer } = scenario;
  const { scenario: name } = file.schedule;
  if (name !== scenario.name)
    throw notResumable(output, `a run of scenario ${name}`, `one of ${scenario.name}`);
  const before = runSchedule(peer, schedule).violation;
  const after = runSchedule(peer, file.schedule).violation;
  if (before === null) throw notFailing(source);
  if (after !== null && signatureOf(after) === signatureOf(before)) return file.schedule;
  throw notResumable(
    output,
    after === null ? 'a run that violates no invariant' : `a violation of ${after.property}`,
    `the result of an earlier shrink of ${source}: a violation of ${before.property} with the same signature`,
  );
}

function notResumable(source: string, found: string, expected: string): RaftSimError {
  const hint = 'Shrink without --resume, or name another --output.';
  return new RaftSimError('E_USAGE', { source, found, expected, hint });
}

/** The schedule in the output file, if it is of the same scenario and still fails. */
function earlierResult({ scenario, output }: ShrinkRequest): Failing | null {
  if (!existsSync(output)) return null;
  try {
    const { schedule } = readSchedule(output).file;
    if (schedule.scenario !== scenario.name || schedule.decisions === undefined) return null;
    return shrink(scenario.peer, schedule, 1)?.best ?? null;
  } catch (error) {
    // An invalid file is not a result worth keeping.
    if (error instanceof RaftSimError) return null;
    throw error;
  }
}

/** Whether `earlier` is the same violation as `best`, with fewer decisions. */
function isSmaller(earlier: Failing | null, best: Failing): earlier is Failing {
  return (
    earlier !== null &&
    earlier.decisions.length < best.decisions.length &&
    signatureOf(earlier.violation) === signatureOf(best.violation)
  );
}

function finish(
  request: ShrinkRequest,
  found: ShrinkResult,
  earlier: Failing | null,
  isLate: () => boolean,
  interrupted: boolean,
  timeIsUp = false,
): ShrinkReport {
  const { peer } = request.scenario;
  const isEarlier = isSmaller(earlier, found.best);
  const result = isEarlier ? { ...found, best: earlier, isMinimal: false } : found;
  const { schedule, decisions } = result.best;
  const recorded = recordRun(peer, schedule);
  if (!isEarlier) write(request, recorded, schedule);
  const asked = decisions.length <= MAX_ANALYSED_STEPS && !interrupted;
  const story = asked
    ? buildCounterexample(peer, schedule, {
        necessity: findNecessity(peer, schedule, NECESSITY_RUNS, isLate),
      })
    : buildCounterexample(peer, schedule);
  return { result, recorded, story, interrupted, timeIsUp, isEarlier };
}

function write({ scenario, output }: ShrinkRequest, run: RecordedRun, schedule: Schedule): void {
  const text = printScheduleFile(fileOfRun(scenario.peer, schedule, run));
  writeArtefactTo(output, text, '--output');
}

function notFailing(source: string): RaftSimError {
  return new RaftSimError('E_USAGE', {
    source,
    found: 'a run that violates no invariant',
    expected: 'one that does',
    hint: 'There is nothing to shrink.',
  });
}
