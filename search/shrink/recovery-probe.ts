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
import { callsReturn } from '../../sim/check/liveness/calls-return.ts';
import { pollLastCalls } from '../../sim/faults/last-calls.ts';
import { violationOf, type Violation } from '../../sim/check/violation.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';

/** The failures of a cluster that is stuck from early on, and so can be recognised early. */
const STUCK: readonly string[] = ['no-leader', 'not-committed', 'not-applied'];

const ELECTION_TIMEOUTS = 4;
const CHECK_EVERY_EVENTS = 16;

/** Runs a candidate. If `guesses`, it may return the violation that is to be expected before it occurs. */
export type Probe = <S, M extends PeerMessage>(
  simulation: Simulation<S, M>,
  guesses: boolean,
) => Violation | null;

/** Returns the probe for a failure that can be recognised early, or null for any other. */
export function probeFor({ property, code }: Violation): Probe | null {
  if (property === callsReturn.name) return probeCalls;
  if (property !== livenessAfterHeal.name) return null;
  return code === 'livelock' ? probeLivelock : STUCK.includes(code) ? probeRecovery : null;
}

/** Guesses that a call which is open a few election timeouts after the recovery never returns. */
const probeCalls: Probe = (simulation, guesses) => {
  for (;;) {
    simulation.runTo(simulation.position + CHECK_EVERY_EVENTS);
    if (simulation.ended) return simulation.violation;
    const { lastCalls } = simulation.recovery;
    if (!guesses || lastCalls === null) continue;
    const result = pollLastCalls(simulation, lastCalls, ELECTION_TIMEOUTS);
    if (result !== 'waiting') return result;
  }
};

/** Guesses that the first sign of a livelock is one. */
const probeLivelock: Probe = (simulation, guesses) => {
  for (;;) {
    simulation.runTo(simulation.position + CHECK_EVERY_EVENTS);
    if (simulation.ended) return simulation.violation;
    const { suspectedLivelock } = simulation.recovery;
    if (guesses && suspectedLivelock !== null)
      return violationOf(livenessAfterHeal, 1, suspectedLivelock);
  }
};

/**
 * Runs until the cluster has recovered, and then returns null. Otherwise returns the violation at
 * the end of the run or, if `guesses`, the one that is to be expected after a few election timeouts.
 */
function probeRecovery<S, M extends PeerMessage>(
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
