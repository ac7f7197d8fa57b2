/** Runs a stored failure that no longer fails as it is written, adapted to the current code. */
import type { Peer } from '../../contract/peer.ts';
import { adaptations, type Adaptation } from '../../search/adapt/adapt.ts';
import { isInput } from '../../search/adapt/goal.ts';
import { isRecordedCheck } from '../../sim/check/external-checks.ts';
import { resolveOptions } from '../../sim/peer/peer-options.ts';
import { unobserved } from '../../sim/peer/printing.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Expectation, ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { compareCode } from '../config/under-test.ts';

export interface AdaptedRuns {
  /** An adaptation that does not pass, if there is one. */
  readonly failing: Schedule | null;
  /** Those that pass. */
  readonly passing: readonly Adaptation[];
}

const OTHER_TIMINGS = 4;
/** Other pauses are tried until either limit is reached. A repaired regression pays for its runs in every campaign. */
const OTHER_PAUSES = { runs: 300, runsAfterEdit: 40, events: 50_000 };

/** A command adapts a file when it opens it, and asks again when it judges the run. */
const known = new WeakMap<Schedule, { readonly peer: Peer; readonly runs: AdaptedRuns }>();

/** Adapts a file that has recorded a violation. `beforeRun` is called before each run, for a watchdog. */
export function adaptFile(
  peer: Peer,
  file: ScheduleFile,
  beforeRun: () => void = () => {},
): AdaptedRuns {
  const { schedule, facts, expect } = file;
  const earlier = known.get(schedule);
  if (earlier?.peer === peer) return earlier.runs;
  const isContract = expect!.kind === 'contract';
  const recorded = { schedule, facts, property: expect!.property!, isContract };
  const runs = unobserved((): AdaptedRuns => {
    const passing: Adaptation[] = [];
    for (const each of schedule.decisions ? adaptations(peer, recorded, beforeRun) : []) {
      const failing = withOtherTimings(each.schedule, expect!).find((run) => {
        beforeRun();
        return runSchedule(peer, run, { strict: isContract }).verdict !== 'pass';
      });
      if (failing !== undefined) return { failing, passing };
      passing.push(each);
    }
    return { failing: withOtherPauses(peer, file, beforeRun), passing };
  });
  known.set(schedule, { peer, runs });
  return runs;
}

/**
 * Each pause of a goroutine is drawn in turn, so one scheduling point more or less moves all later ones. An edit of
 * the code or an upgrade can do that. Returns the run with other pauses that violates the same check, if there is one.
 */
function withOtherPauses(peer: Peer, file: ScheduleFile, beforeRun: () => void): Schedule | null {
  const { schedule, expect } = file;
  const { config } = schedule;
  const options = resolveOptions({ name: peer.name, options: peer.options ?? {} }, config.options);
  if (peer.adapterTraits?.mayPause?.(options) !== true) return null;
  const isEdited = file.acknowledgedDrift !== undefined || compareCode(file) === 'changed';
  const runs = isEdited ? OTHER_PAUSES.runsAfterEdit : OTHER_PAUSES.runs;
  let events = 0;
  for (let pauseVariant = 1; pauseVariant <= runs; pauseVariant++) {
    const other = { ...schedule, config: { ...config, pauseVariant } };
    beforeRun();
    const result = runSchedule(peer, other);
    if (result.violation !== null && isRecordedCheck(result.violation.property, expect!.property))
      return other;
    if ((events += result.events) > OTHER_PAUSES.events) break;
  }
  return null;
}

/** A stall may depend on the delays in its heal phase, which almost any edit draws anew. */
function withOtherTimings(schedule: Schedule, { kind }: Expectation): readonly Schedule[] {
  const others = Array.from({ length: kind === 'liveness' ? OTHER_TIMINGS : 0 }, (_, low) => ({
    ...schedule,
    seed: { high: 0, low },
  }));
  return [schedule, ...others];
}

/**
 * Returns the schedule that stands for a file with the current code. If a failure passes as it is written, that is
 * an adaptation that fails, or else one that takes more of its decisions. Throws as `runSchedule` does.
 */
export function currentSchedule(peer: Peer, file: ScheduleFile): Schedule {
  const { schedule, expect } = file;
  if (expect?.property == null || schedule.decisions === undefined) return schedule;
  const { verdict, inapplicable } = unobserved(() => runSchedule(peer, schedule));
  // No adaptation makes up for an input that the peer has lost, and a report must be able to name it.
  if (verdict !== 'pass' || inapplicable.some(({ reason }) => reason.code === 'not-handled'))
    return schedule;
  const { failing, passing } = adaptFile(peer, file);
  const isCloser = ({ outcomes }: Adaptation): boolean =>
    inapplicable.some(({ at, decision }) => isInput(decision) && outcomes[at]!.isTaken);
  return failing ?? passing.find(isCloser)?.schedule ?? schedule;
}
