/** One run of one test of the lab: a test, a peer and a seed go in; a report and a trace hash come out. */
import type { PeerMessage, Us } from '../contract/peer.ts';
import type { Unwatched } from '../sim/check/unwatched.ts';
import type { Violation } from '../sim/check/violation.ts';
import type { LimitReached } from '../sim/engine/run-limits.ts';
import type { TraceSource } from '../record/lines/trace-lines.ts';
import type { OpenCall } from './acts/act.ts';
import { ClassCluster, type ClassClusterOptions } from './cluster/class-cluster.ts';
import type { LabTest } from './report/lab-test.ts';
import { PureCluster, type PureClusterOptions } from './cluster/pure-cluster.ts';
import { runLabTest, type LabReport } from './report/report.ts';
import type { SimulatedCluster } from './cluster/simulated-cluster.ts';
import { thrownAt } from '../sim/peer/thrown.ts';
import type { CheckCounts } from '../sim/check/invariants/catalogue.ts';
import { argumentsOf } from '../lib/arguments.ts';

export interface LabRun {
  readonly report: LabReport;
  /** The property that the simulator found broken, if it did; the report says the same as a failure. */
  readonly violation: Violation | null;
  readonly limit: LimitReached | null;
  /** @deprecated The place where the peer threw, or empty. `violation.message` includes it. */
  readonly thrownAt?: string;
  /** The rules that did not watch, and why. */
  readonly unwatched: readonly Unwatched[];
  /** How often each check was evaluated. */
  readonly checkCounts?: CheckCounts;
  /** Handlers of peers in the lab's own style that had not returned when the run ended. */
  readonly openCalls: readonly OpenCall[];
  /** 64-bit trace hash: equal hashes, equal runs. */
  readonly hash: string;
  readonly events: number;
  readonly simulatedUs: Us;
}

export interface Watched {
  /** Is shown the world before it begins: observers such as trace lines look into it. */
  readonly onReady?: ((world: TraceSource & { readonly nowUs: Us }) => void) | undefined;
}

/** Runs `test` with a pure peer. Deterministic. Throws only what is wrong with the test or the simulator itself. */
export function runLab<S, M extends PeerMessage>(
  test: LabTest,
  options: Omit<PureClusterOptions<S, M>, 'servers'> & Watched,
): Promise<LabRun> {
  argumentsOf('runLab').object('test', test, 'name', 'servers').object('options', options);
  return runOn(test, new PureCluster({ ...options, servers: test.servers }), options);
}

/**
 * Runs `test` with a peer in the lab's own style. As deterministic as the peer: one that awaits anything but its calls and
 * its `env` goes its own ways. Throws only what is wrong with the test or the simulator itself.
 */
export function runLabClass(
  test: LabTest,
  options: Omit<ClassClusterOptions, 'servers'> & Watched,
): Promise<LabRun> {
  argumentsOf('runLabClass').object('test', test, 'name', 'servers').object('options', options);
  return runOn(test, new ClassCluster({ ...options, servers: test.servers }), options);
}

/** Runs `test` on `cluster`, which must be fresh and have as many servers as the test asks for. */
export async function runOn<S, M extends PeerMessage>(
  test: LabTest,
  cluster: SimulatedCluster<S, M>,
  { onReady }: Watched = {},
): Promise<LabRun> {
  const { simulation } = cluster;
  onReady?.(simulation);
  const finished = await cluster.drive(() => runLabTest(test, cluster));
  const { violation, limit } = simulation;
  const figures = finished ?? {
    seconds: cluster.nowMs() / 1000,
    peers: cluster.size,
    rpcs: cluster.totalRpcs(),
    bytes: cluster.totalBytes(),
    commands: 0,
    warnings: [],
  };
  const failure = failureOf(violation, limit, finished);
  const cutShort = violation !== null || limit !== null || finished === undefined;
  const failedAtMs = cutShort ? cluster.nowMs() : finished.failedAtMs;
  return {
    report: { ...figures, name: test.name, passed: failure === null, failure, failedAtMs },
    violation,
    limit,
    thrownAt: thrownAt(simulation.thrown),
    unwatched: cluster.unwatched(),
    checkCounts: cluster.checkCounts(),
    openCalls: cluster.openCalls(),
    hash: simulation.hash.digest(),
    events: simulation.position,
    simulatedUs: simulation.nowUs,
  };
}

/** A broken property fails any test, also one that has not noticed, and one that it cut short. */
function failureOf(
  violation: Violation | null,
  limit: LimitReached | null,
  finished: LabReport | undefined,
): string | null {
  if (violation !== null) return `${violation.property}: ${violation.message}`;
  if (limit !== null) return limit.message;
  return finished === undefined ? 'the run ended before the test' : finished.failure;
}
