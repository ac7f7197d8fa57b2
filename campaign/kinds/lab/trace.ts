/**
 * A run of the lab in words: every event of pure peers, and what peers in the lab's own style do, most of whose events are
 * pauses that end.
 */
import { ActTrace } from '../../../lab/acts/act-trace.ts';
import type { LabTest } from '../../../lab/report/lab-test.ts';
import type { LabRun } from '../../../lab/run.ts';
import { TraceLines } from '../../../record/lines/trace-lines.ts';
import type { PeerMessage } from '../../../contract/peer.ts';
import type { DecisionRecorder } from '../../../sim/scheduler/decisions/decision-recorder.ts';
import { observers } from '../../../sim/world/observer.ts';
import type { LabSubject } from '../../../project/config/lab-subject.ts';
import { toSeed } from '../../engine/seeds.ts';

/** Receives the lines of each event, with its number and time. */
export type LabTraceSink = (number: number, lines: readonly string[], timeUs: number) => void;

/**
 * Does a run with a trace, and with everything frozen that crosses the seam. `recorder` writes down what pure peers decided.
 */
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
