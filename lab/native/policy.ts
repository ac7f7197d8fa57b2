/** Derives from a seed how the scheduler behaves. Each policy is one that a real machine shows. */
import { createHash } from 'node:crypto';

/** Raise it whenever a seed changes its run. */
export const SCHEDULER_VERSION = 1;

/** The default timeout of `go test`. */
export const GO_TIMEOUT_MS = 600_000;

/** Which runnable goroutine goes next. guest/runtime/scheduler.go has the same list. */
const ORDERS = ["Go's order", 'random order', 'newest first', 'random priorities'] as const;

/** Chances are given in parts of this. */
const ALWAYS = 1 << 16;

export interface Policy {
  readonly seed: bigint;
  /** An index of `ORDERS`. */
  readonly order: number;
  /** The cost of code, relative to the calibrated one. */
  readonly costPercent: number;
  /**
   * When RPCs take more than one part in `loadFactor` of the time, new goroutines start late and the
   * test's clients pause. With 0 they never do.
   */
  readonly loadFactor: number;
  /** How late an idle machine may be for a timer. */
  readonly lateNs: number;
  /** How long a new goroutine may take to start. */
  readonly startNs: number;
  /** The chances that a scheduling point yields, and that it stalls. */
  readonly yields: number;
  readonly stalls: number;
  /** The chance that a point is slow: throughout the run, it stalls every other time. */
  readonly slowPoints: number;
  /** The longest stall. */
  readonly stallNs: number;
}

/** Tests of speed and of memory make thousands of calls in turn, so they run on an idle machine. */
const MEASURES = /Speed|Mem(?:ory)?(?![a-z])/;

export function policyOf(test: string, seed: bigint): Policy {
  // Tests with the same seed get different policies, so one pass over a suite tries many.
  const bytes = createHash('sha256').update(`${test} ${seed}`).digest();
  let used = 8;
  const pick = <T>(...choices: T[]): T => choices[bytes[used++]! % choices.length]!;
  const idle: Policy = {
    seed: bytes.readBigUInt64BE(),
    order: pick(0, 1, 1, 1, 2, 3, 3, 3),
    costPercent: 100,
    loadFactor: 0,
    lateNs: pick(100_000, 1_000_000),
    startNs: 0,
    yields: pick(0, ALWAYS / 16, ALWAYS / 4, ALWAYS / 2),
    stalls: 0,
    slowPoints: 0,
    stallNs: 0,
  };
  if (MEASURES.test(test)) return idle;
  const [stalls, slowPoints] = pick(
    [0, 0],
    [ALWAYS / 256, 0],
    [ALWAYS / 16, 0],
    [0, ALWAYS / 32],
    [0, ALWAYS / 16],
    [0, ALWAYS / 8],
    [0, ALWAYS / 8],
    [ALWAYS / 256, ALWAYS / 4],
  );
  return {
    ...idle,
    costPercent: pick(50, 100, 100, 200),
    loadFactor: pick(100, 100, 100, 50, 50, 50, 25, 10),
    startNs: pick(0, 0, 100_000, 1_000_000),
    stalls,
    slowPoints,
    stallNs: pick(1e6, 5e6, 20e6, 20e6),
  };
}

/** The value of RAFT_SIM_SCHEDULE. */
export function encodePolicy(policy: Policy, timeoutMs: number): string {
  const { seed, order, costPercent, loadFactor, lateNs, startNs } = policy;
  const { yields, stalls, slowPoints, stallNs } = policy;
  const machine = [seed, order, costPercent, loadFactor, lateNs, startNs];
  return [...machine, yields, stalls, slowPoints, stallNs, Math.ceil(timeoutMs)].join();
}

export function describePolicy({ order, stalls, slowPoints, stallNs }: Policy): string {
  if (stalls + slowPoints === 0) return `${ORDERS[order]}, no stalls`;
  const where = slowPoints === 0 ? 'anywhere' : 'at a few places';
  return `${ORDERS[order]}, stalls of up to ${stallNs / 1e6} ms ${where}`;
}
