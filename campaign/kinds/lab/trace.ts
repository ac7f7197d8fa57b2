/**
 * Reruns a lab test with a trace, and checks that the rerun matches. The trace of a pure peer has
 * every event. That of a lab-style peer has its actions instead, because most of its events are
 * only sleeps that end.
 */
import type { PeerMessage } from '../../../contract/peer.ts';
import { ActTrace } from '../../../lab/acts/act-trace.ts';
import type { LabTest } from '../../../lab/suite/lab-test.ts';
import type { LabRun } from '../../../lab/run.ts';
import type { LabSubject } from '../../../project/lab/subject.ts';
import { TraceLines } from '../../../record/format/trace-lines.ts';
import { OutputLog, compareOutputLogs, type RunDivergence } from '../../../record/divergence.ts';
import type { DecisionRecorder } from '../../../sim/scheduler/decisions/decision-recorder.ts';
import { observers } from '../../../sim/world/observer.ts';
import { toSeed } from '../../engine/seeds.ts';
import { nondeterminismError } from '../../failures/nondeterminism.ts';
import { registeredTest, type LabRunId } from './runs.ts';

/** Receives the lines of each event, with its number and time. */
export type LabTraceSink = (number: number, lines: readonly string[], timeUs: number) => void;

/** Executes a run with a trace and frozen values. `recorder` collects a pure peer's decisions. */
export function traceLab(
  subject: LabSubject,
  test: LabTest,
  seed: bigint,
  sink: LabTraceSink,
  recorder?: DecisionRecorder<PeerMessage>,
): Promise<LabRun> {
  const request = { seed: toSeed(seed), strict: true };
  if (subject.peer === null) {
    const acts = new ActTrace((position, line, timeUs) => sink(position, [line], timeUs));
    return subject.run(test, {
      ...request,
      observer: acts,
      onAct: acts.onAct,
      onReady: (world) => acts.attach(world),
    });
  }
  let world: { readonly nowUs: number } | null = null;
  const trace = new TraceLines(subject, {
    keep: 0,
    sink: (number, lines) => sink(number, lines, world?.nowUs ?? 0),
  });
  return subject.run(test, {
    ...request,
    observer: observers([trace, recorder]),
    onReady(ready): void {
      world = ready;
      recorder?.attach(ready);
      trace.attach(ready);
    },
  });
}

const HINT =
  'The run depends on more than its seed: a clock, randomness, or state kept between runs. In a lab-style server, use env.sleep instead of setTimeout, env.int instead of Math.random, and env.nowMs instead of Date.now.';

/**
 * Compares `run` with `recorded`, its rerun with frozen values, and returns the one to report.
 * Throws RaftSimError E_NONDETERMINISM if they differ.
 */
export async function requireSameRun(
  subject: LabSubject,
  id: LabRunId,
  run: LabRun,
  recorded: LabRun,
): Promise<LabRun> {
  // Freezing exposes a peer that mutates its input, which may have failed differently without it.
  if (recorded.violation?.kind === 'contract') return recorded;
  if (recorded.hash === run.hash) return run;
  throw nondeterminismError({
    source: `${id.test}, seed ${id.seed}`,
    first: `hash ${run.hash} after ${run.events} events`,
    second: `hash ${recorded.hash} after ${recorded.events} events`,
    parting: await findLabDivergence(subject, id),
    hint: HINT,
  });
}

/** Executes the run twice more and returns where the two diverge; null if they agree. */
export async function findLabDivergence(
  subject: LabSubject,
  id: LabRunId,
): Promise<RunDivergence | null> {
  return compareOutputLogs(await recordOutputs(subject, id), await recordOutputs(subject, id));
}

async function recordOutputs(subject: LabSubject, { test, seed }: LabRunId): Promise<OutputLog> {
  const log = new OutputLog();
  await subject.run(registeredTest(test), {
    seed: toSeed(seed),
    strict: true,
    observer: log,
    onReady: (world) => log.attach(world),
  });
  return log;
}
