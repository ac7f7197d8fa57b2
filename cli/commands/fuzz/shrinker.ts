/**
 * Shrinks the failures of a campaign for the console, the report pages and the reporters. The
 * effort is much smaller than that of `raft-sim shrink`, and results are shared between them.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { FailureReport } from '../../../campaign/failures/failure.ts';
import { shrinkFailure, type ShrinkHost } from '../../../campaign/failures/shrink-failure.ts';
import { writeArtefact, writeArtefactTo } from '../../../project/files/artefact.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import { fileOfRun, recordRun } from '../../../project/files/recorded-run.ts';
import type { ShrunkFailure } from '../../../project/config/reporter.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { findNecessity } from '../../../record/counterexample/necessity.ts';
import {
  buildCounterexample,
  type CounterexampleTrace,
} from '../../../record/counterexample/counterexample.ts';
import { printMermaid } from '../../../record/counterexample/mermaid.ts';
import { printCounterexample } from '../../../record/counterexample/print.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { shrinking, type ShrinkResult } from '../../../search/shrink/shrink.ts';
import { printScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { Recording } from '../../../record/recording.ts';
import { describeStalledHandler } from '../../servers/code/handler.ts';

/** Candidate runs per failure. */
const MAX_RUNS = 400;

/**
 * Events per failure for the console. A limit on runs alone would take minutes with long runs or a
 * slow peer, and a limit on time would make the report differ between machines.
 */
const MAX_EVENTS = 200_000;

/** Further events, and runs, for finding out which steps of the result are necessary. */
const MAX_NECESSITY_EVENTS = 50_000;
const MAX_NECESSITY_RUNS = 1_000;

/** How long reporters wait for one failure. */
const REPORTER_TIME_MS = 20_000;

/** How often shrinking yields to the event loop, so that signals are handled. */
const YIELD_EVERY_MS = 50;

/**
 * The subfolder of the failures directory for the console's shrunk schedules. It is hidden so that
 * `failures/*` and `ls failures` still give one entry per failure.
 */
const SHRUNK_FOLDER = '.shrunk';

export interface Shrunk {
  readonly result: ShrinkResult;
  readonly story: CounterexampleTrace;
  /** The path of the shrunk schedule. */
  readonly file: string;
}

/** A shrunk failure, or the reason why there is none. */
export type QuickShrink =
  | Shrunk
  | {
      readonly problem: string;
      /** Set if `raft-sim shrink` would not succeed either. */
      readonly isImpossible?: true;
    };

interface ShrinkJob {
  /** The hash of the original run. */
  readonly hash: string;
  readonly schedule: Schedule;
  /** Names the run in errors. */
  readonly source: string;
  /** The file to write. */
  readonly output: string;
  readonly timeMs: number;
}

export class Shrinker {
  private readonly scenario: Scenario;
  private readonly host: ShrinkHost;
  /** Results by the hash of the original run. */
  private readonly cache = new Map<string, Shrunk>();

  constructor(scenario: Scenario, host: ShrinkHost) {
    this.scenario = scenario;
    this.host = host;
  }

  /**
   * Shrinks for the console, within limits that do not depend on the machine, and writes the
   * result. Never throws: the violation must be reported whatever happens here.
   */
  async shrinkQuickly({ schedule, artefact, result }: FailureReport): Promise<QuickShrink> {
    const { peer } = this.scenario;
    if (artefact === null) return { problem: 'the failure file could not be written' };
    if (this.host.interrupt.aborted) return { problem: 'the campaign was interrupted' };
    try {
      const found = await this.search(schedule);
      if (found === null) {
        return { problem: 'the violation did not recur in a replay', isImpossible: true };
      }
      const { best } = found.result;
      const runs = Math.min(MAX_NECESSITY_RUNS, Math.floor(MAX_NECESSITY_EVENTS / best.events));
      const story = buildCounterexample(peer, best.schedule, {
        necessity: findNecessity(peer, best.schedule, this.host.interrupt.aborted ? 0 : runs),
      });
      const run = fileOfRun(peer, best.schedule, recordRun(peer, best.schedule));
      const folder = join(dirname(artefact), SHRUNK_FOLDER);
      const file = writeArtefact(folder, basename(artefact), printScheduleFile(run));
      const shrunk = { result: found.result, story, file };
      if (found.isComplete) this.cache.set(result.hash, shrunk);
      return shrunk;
    } catch (error) {
      if (error instanceof RaftSimError && error.code === 'E_TIMING') {
        const problem = 'the violation depends on timing, which shrinking does not preserve';
        return { problem, isImpossible: true };
      }
      return { problem: error instanceof Error ? error.message : String(error) };
    }
  }

  /** Names the peer's function that stalls in a liveness failure. Null for any other failure. */
  async stalledHandler({ result: { best } }: Shrunk): Promise<string | null> {
    const { peer } = this.scenario;
    if (best.violation.kind !== 'liveness' || peer.states === 'unrepeatable') return null;
    return describeStalledHandler(new Recording(peer, best.schedule, { strict: false }));
  }

  /** Shrinks until a limit is reached. Returns null if the schedule does not fail. */
  private async search(
    schedule: Schedule,
  ): Promise<{ readonly result: ShrinkResult; readonly isComplete: boolean } | null> {
    const { host } = this;
    const steps = shrinking(this.scenario.peer, schedule, MAX_RUNS);
    let yieldedMs = host.nowMs();
    for (;;) {
      const { done, value } = steps.next();
      if (done === true) return value === null ? null : { result: value, isComplete: true };
      if (value.events >= MAX_EVENTS || host.interrupt.aborted) {
        return { result: { ...value, isMinimal: false }, isComplete: false };
      }
      if (host.nowMs() - yieldedMs < YIELD_EVERY_MS) continue;
      await setImmediate();
      yieldedMs = host.nowMs();
    }
  }

  /** Shrinks into `output`, within a time limit. Throws what `shrinkFailure` throws. */
  async shrink({ hash, ...request }: ShrinkJob): Promise<Shrunk> {
    const { output: file } = request;
    const cached = this.cache.get(hash);
    // An existing file may hold a smaller result, which must be kept.
    if (cached !== undefined && !existsSync(file)) {
      writeArtefactTo(file, readTextFile(cached.file, 'a schedule file'), '--failures');
      return { ...cached, file };
    }
    const { result, story } = await shrinkFailure(
      { scenario: this.scenario, ...request, maxRuns: MAX_RUNS, resume: false },
      this.host,
    );
    const shrunk = { result, story, file };
    this.cache.set(hash, shrunk);
    return shrunk;
  }

  /**
   * Shrinks for the reporters, into a file next to the failure's. Returns null if that is
   * impossible, for example because the violation depends on timing.
   */
  async shrinkForReporters(report: FailureReport): Promise<ShrunkFailure | null> {
    const { schedule, artefact, seed } = report;
    if (artefact === null) return null;
    try {
      const { result, story, file } = await this.shrink({
        hash: report.result.hash,
        schedule,
        source: `seed ${seed}`,
        output: artefact.replace(/\.json$/, '.shrunk.json'),
        timeMs: REPORTER_TIME_MS,
      });
      return {
        file,
        decisions: result.best.decisions.length,
        servers: result.best.schedule.config.peers,
        story: printCounterexample(story),
        diagram: printMermaid(story),
      };
    } catch (error) {
      if (!(error instanceof RaftSimError)) throw error;
      return null;
    }
  }
}
