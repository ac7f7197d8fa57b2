/** Failures made small for pages and for reporters, in a time that CI has. Whoever comes second gets what the first has found. */
import { existsSync } from 'node:fs';
import type { FailureReport } from '../../../campaign/failures/failure.ts';
import {
  shrinkFailure,
  type ShrinkHost,
  type ShrinkReport,
} from '../../../campaign/failures/shrink-failure.ts';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import type { ShrunkFailure } from '../../../project/config/reporter.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { printMermaid } from '../../../record/counterexample/print/mermaid.ts';
import { printStory } from '../../../record/counterexample/print/text.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';

/** A look at what was found, not the smallest that there is: `shrink` takes its time. */
const SHRINK_RUNS = 400;

export interface ToShrink {
  /** Of the run as it was found. */
  readonly hash: string;
  readonly schedule: Schedule;
  /** Names it in errors. */
  readonly source: string;
  /** Where the result goes. */
  readonly output: string;
  readonly timeMs: number;
}

export class Shrinker {
  private readonly scenario: Scenario;
  private readonly host: ShrinkHost;
  /** By the hash of the run as it was found: what came of it, and the file that holds it. */
  private readonly known = new Map<string, { report: ShrinkReport; output: string }>();

  constructor(scenario: Scenario, host: ShrinkHost) {
    this.scenario = scenario;
    this.host = host;
  }

  /** Throws what `shrinkFailure` throws. */
  async shrink({ hash, ...request }: ToShrink): Promise<ShrinkReport> {
    const { output } = request;
    const known = this.known.get(hash);
    // A file that is there may hold a smaller result, which must stay.
    if (known !== undefined && !existsSync(output)) {
      writeArtefactTo(output, readTextFile(known.output, 'a schedule file'), '--failures');
      return known.report;
    }
    const limits = { maxRuns: SHRINK_RUNS, resume: false };
    const report = await shrinkFailure(
      { scenario: this.scenario, ...request, ...limits },
      this.host,
    );
    this.known.set(hash, { report, output });
    return report;
  }
}

/** What reporters may wait for. */
const TOLD_MS = 20_000;

/**
 * The failure as reporters tell it, with its file beside the one of the run. Null if it cannot be made small: it may hang on how
 * long things take, which no order of decisions keeps.
 */
export async function shrunkFailure(
  shrinker: Shrinker,
  { schedule, artefact, seed, result: { hash } }: FailureReport,
): Promise<ShrunkFailure | null> {
  if (artefact === null) return null;
  const output = artefact.replace(/\.json$/, '.shrunk.json');
  const source = `seed ${seed}`;
  try {
    const request = { hash, schedule, source, output, timeMs: TOLD_MS };
    const { result, story } = await shrinker.shrink(request);
    return {
      file: output,
      decisions: result.best.decisions.length,
      servers: result.best.schedule.config.peers,
      story: printStory(story),
      diagram: printMermaid(story),
    };
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    return null;
  }
}
