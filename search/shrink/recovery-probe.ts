/**
 * Cuts the heal phase of a candidate short. That phase has thousands of events, but a cluster that
 * recovers usually does so within a few election timeouts.
 */
import type { PeerMessage } from '../../contract/peer.ts';
import {
  checkLiveness,
  livenessAfterHeal,
  recoveryProgress,
} from '../../sim/check/liveness/liveness.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';

/** The failures of a cluster that is stuck from early on, and so can be recognised early. */
const STUCK: readonly string[] = ['no-leader', 'not-committed', 'not-applied'];

const ELECTION_TIMEOUTS = 4;
const CHECK_EVERY_EVENTS = 16;

export function isStuckEarly({ property, code }: Violation): boolean {
  return property === livenessAfterHeal.name && STUCK.includes(code);
}

/**
 * Runs until the cluster has recovered, and then returns null. Otherwise returns the violation at
 * the end of the run or, if `guesses`, the one that is to be expected after a few election timeouts.
 */
export function probeRecovery<S, M extends PeerMessage>(
  simulation: Simulation<S, M>,
  guesses: boolean,
): Violation | null {
  const { services } = simulation.host;
  const patienceUs = ELECTION_TIMEOUTS * simulation.config.raft.electionTimeoutMaxUs;
  let sinceUs: number | undefined;
  for (;;) {
    simulation.runTo(simulation.position + CHECK_EVERY_EVENTS);
    if (simulation.ended) return simulation.violation;
    if (services.probeCommand === undefined) continue;
    sinceUs ??= simulation.nowUs;
    const isDue = guesses && simulation.nowUs - sinceUs >= patienceUs;
    if (!isDue && services.probeIndex === 0) continue;
    const progress = recoveryProgress(simulation);
    const report = checkLiveness(simulation, services.probeIndex, progress, sinceUs, -Infinity);
    if (isDue || report.verdict === 'recovered') return report.violation;
  }
}
