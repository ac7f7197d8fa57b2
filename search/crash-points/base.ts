/** The run that crashes are inserted into: any schedule as decisions, followed by a heal phase. */
import { decisionsOf } from '../../sim/scheduler/decisions/decision-order.ts';
import type { Peer, PeerMessage, Us } from '../../contract/peer.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import { DecisionRecorder } from '../../sim/scheduler/decisions/decision-recorder.ts';
import { takingTime, withDecisions } from '../../sim/write-down.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';

/** Length of the heal phase of a schedule that has none, if election timeouts are not unusually long. */
const HEAL_PHASE_US: Us = 10_000_000;
/** The cluster gets time for more elections than liveness requires. */
const HEAL_PHASE_ELECTIONS = 25;

export interface CrashBase {
  /** Decisions each of which can be carried out, and a heal phase. Plain data. */
  readonly schedule: Schedule;
  /** The violation that occurs without any further crash; the decisions then end just before it. */
  readonly violation: Violation | null;
}

/**
 * Converts `schedule` to decisions, at most `maxDecisions` of them, up to its heal phase or just before a violation. Disks
 * and services take time in it; otherwise no crash could fall between a write and its completion.
 */
export function crashBase<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  schedule: Schedule,
  maxDecisions = Infinity,
): CrashBase {
  const recorder = new DecisionRecorder<M>(completePeer(peer));
  const simulation = simulate<S, M>({ peer, ...schedule, observer: recorder });
  recorder.attach(simulation);
  while (!simulation.ended && recorder.beforeHeal < 0) {
    if (recorder.decisions.length >= maxDecisions) break;
    simulation.runTo(simulation.position + 1);
  }
  const told = recorder.beforeHeal < 0 ? recorder.decisions.length : recorder.beforeHeal;
  const decisions = recorder.decisions.slice(0, Math.min(told, maxDecisions));
  const world = { ...schedule, config: takingTime(withHealPhase(schedule.config)) };
  const whole = withDecisions(world, decisions, true);
  const control = simulate<S, M>({ peer, ...whole });
  control.runTo(decisions.length);
  if (control.violation === null) {
    control.run();
    return { schedule: whole, violation: control.violation };
  }
  const before = decisions.slice(0, decisionsOf(control)!.applied.length - 1);
  return { schedule: withDecisions(world, before, true), violation: control.violation };
}

function withHealPhase(config: SimulationConfig): SimulationConfig {
  const { healAtUs, durationUs, raft } = config;
  const phaseUs =
    healAtUs < durationUs
      ? durationUs - healAtUs
      : Math.max(HEAL_PHASE_US, HEAL_PHASE_ELECTIONS * raft.electionTimeoutMaxUs);
  return { ...config, healAtUs: 0, durationUs: phaseUs };
}
