/**
 * Chooses the scheduler's pauses that may show a race. Code that checks something in one critical
 * section and acts on it in the next is wrong only if its server changes in between.
 */
import { abridge } from '../../lib/arrays.ts';
import { describePlace, firstsBy, solutionFrames, whenAndWho } from './changes.ts';
import { CLIENT } from './network.ts';
import { describeStep, type TestStep } from './timeline.ts';

const MAX_PAUSES = 4;

export interface OvertakenPause {
  readonly pause: TestStep;
  /** The fields of its server that changed while it lasted. */
  readonly fields: readonly string[];
  /** So many of them, the first, are not those of its Raft. */
  readonly ofService: number;
}

/**
 * Returns the last overtaken pause of each of a few lines. Those within the tested package come first,
 * because the Raft below a service has tests of its own, and then those with the most fields of the
 * service and in all. Only the fields that `counts` accepts are considered.
 */
export function overtakenPauses(
  steps: readonly TestStep[],
  counts: (path: string) => boolean = () => true,
): readonly OvertakenPause[] {
  const overtaken = new Map<TestStep, OvertakenPause>();
  for (const [i, pause] of steps.entries()) {
    if (pause.kind !== 'pause' || pause.frames.length === 0) continue;
    const [ofService, ofRaft] = [new Set<string>(), new Set<string>()];
    for (let at = i + 1; at < steps.length && steps[at]!.timeNs < pause.untilNs!; at++) {
      const step = steps[at]!;
      if (!isOfSameServer(pause, step)) continue;
      for (const [path] of step.changes)
        if (counts(path)) (step.actor!.type === 'Raft' ? ofRaft : ofService).add(path);
    }
    const fields = [...new Set([...ofService, ...ofRaft])];
    if (fields.length > 0) overtaken.set(pause, { pause, fields, ofService: ofService.size });
  }
  return firstsBy([...overtaken.keys()].toReversed(), placeOf)
    .map((pause) => overtaken.get(pause)!)
    .sort(
      (a, b) =>
        Number(isTested(b)) - Number(isTested(a)) ||
        b.ofService - a.ofService ||
        b.fields.length - a.fields.length,
    )
    .slice(0, MAX_PAUSES);
}

/** The innermost frame that is in the tested package or below its folder, or -1. */
function testedFrame({ frames }: TestStep): number {
  return solutionFrames(frames).findIndex(({ place }) => !place.startsWith('../'));
}

function isTested({ pause }: OvertakenPause): boolean {
  return testedFrame(pause) >= 0;
}

/** The line of a pause, and its caller. For a pause in the Raft of a service, that is the service. */
function placeOf(pause: TestStep): string {
  const caller = Math.max(1, testedFrame(pause));
  return describePlace(solutionFrames(pause.frames).filter((_, i) => i === 0 || i === caller));
}

/** All clerks have one name, and so do a killed server and the one that replaces it. */
function isOfSameServer(a: TestStep, b: TestStep): boolean {
  const { server } = a.actor!;
  return server === CLIENT
    ? a.actor === b.actor
    : server === b.actor?.server && a.isKilled === b.isKilled;
}

/** `meanwhile other goroutines change commitIndex`. */
export function describeOvertaking({ fields }: OvertakenPause): string {
  return `meanwhile other goroutines change ${abridge(fields, 3)}`;
}

/** Returns a heading and a line for each pause, or nothing if there is none. */
export function describePauses(pauses: readonly OvertakenPause[]): readonly string[] {
  const lines = pauses.map((each) => {
    const { pause } = each;
    return `${whenAndWho(pause)} ${describeStep(pause)}, at ${placeOf(pause)}; ${describeOvertaking(each)}`;
  });
  const heading = 'some in which raft-sim stopped one goroutine, and its server changed';
  return lines.length === 0 ? [] : [heading, ...lines];
}
