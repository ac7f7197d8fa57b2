/**
 * Cuts the heal phase of a candidate short. That phase has thousands of events, but its outcome is
 * usually clear after a few election timeouts. Two rules serve every liveness check:
 *
 * - A candidate has passed once its recovery gets further than that of the original did.
 * - It has probably failed if it fails in a preview, in which the checks wait only briefly.
 */
import type { Peer } from '../../contract/peer.ts';
import { recoveryProgress, whatIsMissing } from '../../sim/check/liveness/liveness.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';

/** How far a recovery has got, in order. It has `recovered` once the probe's command is applied. */
const MILESTONES = ['faults', 'probe', 'recovered', 'requests', 'last calls'] as const;
const PROBE = MILESTONES.indexOf('probe');
const RECOVERED = MILESTONES.indexOf('recovered');

/** The waits of the previews, in election timeouts. The last one leaves only the first rule. */
const WAITS = [4, 8, 16, Infinity];
const CHECK_EVERY_EVENTS = 16;

type Preview = SimulationConfig['preview'];

export interface Cut {
  readonly preview: Preview;
  /** The last milestone that a run may reach. */
  readonly last: number;
}

export const WHOLE: Cut = { preview: undefined, last: Infinity };

/** The previews in which to look for a liveness violation, shortest first. */
export function previewsOf(
  { adapterTraits }: Pick<Peer, 'adapterTraits'>,
  { config }: Schedule,
  { code }: Violation,
): Preview[] {
  const electionUs = Math.max(
    config.raft.electionTimeoutMaxUs,
    adapterTraits?.longestElectionUs ?? 0,
  );
  return WAITS.map((elections) => ({ waitUs: elections * electionUs, code }));
}

/** The schedule that a simulation needs for {@link runWithin}. */
export function withCut(schedule: Schedule, { preview }: Cut): Schedule {
  return preview === undefined
    ? schedule
    : { ...schedule, config: { ...schedule.config, preview } };
}

/** Runs to the end, or until the run is past the last milestone. Returns the furthest one seen. */
export function runWithin(simulation: Simulation, cut: Cut): number {
  if (cut === WHOLE) {
    simulation.run();
    return Infinity;
  }
  let reached = 0;
  const isPast = (): boolean => {
    reached = Math.max(reached, MILESTONES.indexOf(simulation.recovery.stage));
    if (reached === PROBE && hasRecovered(simulation)) reached = RECOVERED;
    return reached > cut.last;
  };
  simulation.runUntil(CHECK_EVERY_EVENTS, isPast);
  isPast();
  return reached;
}

/** Whether the cluster has a leader, and every member has applied the probe's command. */
export function hasRecovered(simulation: Simulation): boolean {
  const { probeIndex } = simulation.host.services;
  if (probeIndex === 0) return false;
  return whatIsMissing(simulation, probeIndex, recoveryProgress(simulation), 0) === null;
}
