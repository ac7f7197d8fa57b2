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

type Run = Simulation<unknown, PeerMessage>;

/**
 * Looks at a run in progress. Returns null if it will not fail as it must, the violation that is to be
 * expected if `guesses`, and otherwise undefined.
 */
type Inspection = (simulation: Run, guesses: boolean) => Violation | null | undefined;

/** Runs a candidate until its outcome is known or, if `guesses`, can be guessed. */
export type Probe = <S, M extends PeerMessage>(
  simulation: Simulation<S, M>,
  guesses: boolean,
) => Violation | null;

/** Returns the probe for a failure that can be recognised early, or null for any other. */
export function probeFor({ property, code }: Violation): Probe | null {
  if (property === callsReturn.name) return probeWith(() => inspectCalls);
  if (property !== livenessAfterHeal.name) return null;
  if (code === 'livelock') return probeWith(() => inspectLivelock);
  return STUCK.includes(code) ? probeWith(recoveryInspection) : null;
}

function probeWith(create: () => Inspection): Probe {
  return (simulation, guesses) => {
    const inspect = create();
    let outcome: Violation | null | undefined;
    simulation.runUntil(CHECK_EVERY_EVENTS, () => {
      outcome = inspect(simulation, guesses);
      return outcome !== undefined;
    });
    return outcome === undefined ? simulation.violation : outcome;
  };
}

/** Guesses that a call which is open a few election timeouts after the recovery never returns. */
const inspectCalls: Inspection = (simulation, guesses) => {
  const { lastCalls } = simulation.recovery;
  if (!guesses || lastCalls === null) return undefined;
  const result = pollLastCalls(simulation, lastCalls, ELECTION_TIMEOUTS);
  return result === 'waiting' ? undefined : result;
};

/** Guesses that the first sign of a livelock is one. */
const inspectLivelock: Inspection = ({ recovery: { suspectedLivelock } }, guesses) =>
  guesses && suspectedLivelock !== null
    ? violationOf(livenessAfterHeal, 1, suspectedLivelock)
    : undefined;

/** Ends a run once the cluster has recovered, and guesses that it is stuck after a few election timeouts. */
function recoveryInspection(): Inspection {
  let sinceUs: number | undefined;
  return (simulation, guesses) => {
    const { services } = simulation.host;
    if (services.probeCommand === undefined) return undefined;
    sinceUs ??= simulation.nowUs;
    const patienceUs = ELECTION_TIMEOUTS * simulation.config.raft.electionTimeoutMaxUs;
    const isDue = guesses && simulation.nowUs - sinceUs >= patienceUs;
    if (!isDue && services.probeIndex === 0) return undefined;
    const progress = recoveryProgress(simulation);
    const report = checkLiveness(simulation, services.probeIndex, progress, sinceUs, -Infinity);
    return isDue || report.verdict === 'recovered' ? report.violation : undefined;
  };
}
