/** Runs a failure of the last campaign with the current code, in a worker. */
import { recordRun } from '../../project/files/recorded-run.ts';
import { adaptedFailure, whyInapplicable } from '../../project/files/stale-schedule.ts';
import { identityOf } from '../../record/cause/identity.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { symptomOf } from '../../sim/check/signature.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { beginNextRun } from '../watchdog/status.ts';

export interface RecheckRequest {
  readonly schedule: Schedule;
  /** The check that a stored schedule violated. Null for a run that a seed has just generated. */
  readonly property: string | null;
  /** Whether the violation may show only with frozen values, which are slower. */
  readonly strict: boolean;
  readonly needsIdentity: boolean;
}

export interface Rechecked {
  /** If it fails, it has only decisions that apply to the current code. */
  readonly schedule: Schedule;
  readonly result: RunResult;
  /** The identity of the violation, if there is one and the task asked for it. */
  readonly identity?: string;
  /** Why a pass says nothing about the earlier violation. */
  readonly inapplicable?: string | null;
}

export function recheck({ peer }: Scenario, request: RecheckRequest): Rechecked {
  const { property, strict, needsIdentity } = request;
  let { schedule } = request;
  let result = runSchedule(peer, schedule, { strict });
  if (result.verdict === 'pass' && property !== null) {
    const inapplicable = whyInapplicable(peer, schedule, property, result, beginNextRun);
    const mayAdapt = inapplicable === null && result.inapplicable.length > 0;
    const adapted = mayAdapt ? adaptedFailure(peer, schedule, property, beginNextRun) : null;
    if (adapted === null) return { schedule, result, inapplicable };
    [schedule, result] = [adapted, runSchedule(peer, adapted, { strict })];
  }
  const failure =
    result.inapplicable.length > 0 ? withoutSkipped(peer, schedule, result) : { schedule, result };
  const { violation, events } = failure.result;
  if (violation === null || !needsIdentity) return failure;
  return { ...failure, identity: identityOf(peer, failure.schedule, { violation, events }) };
}

/** A failing run with only the decisions that applied. Any other run is returned unchanged. */
export function withoutSkipped(
  peer: Scenario['peer'],
  schedule: Schedule,
  result: RunResult,
): Pick<Rechecked, 'schedule' | 'result'> {
  if (result.violation === null) return { schedule, result };
  const decided = toDecisions(peer, schedule).schedule;
  const again = recordRun(peer, decided).result;
  // A peer that mutates its inputs behaves differently during recording, which freezes nothing.
  const isSame =
    again.violation !== null && symptomOf(again.violation) === symptomOf(result.violation);
  return isSame ? { schedule: decided, result: again } : { schedule, result };
}
