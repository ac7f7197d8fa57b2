/** Runs one test of the lab on a fresh cluster and reports as the lab does: what it cost if it passed, or why it failed. */
import type { LabCluster } from '../api/cluster.ts';
import { LabFailure } from '../harness/failure.ts';
import { Harness } from '../harness/harness.ts';
import { KeyValueHarness } from '../key-value/harness.ts';
import type { LabFigures, LabFrame } from '../harness/frame.ts';
import type { LabTest } from './lab-test.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/** How a test went. The figures of one that failed count up to the failure. */
export interface LabReport extends LabFigures {
  readonly name: string;
  readonly passed: boolean;
  /** What was expected and found, and when; null if the test passed. */
  readonly failure: string | null;
  /** Virtual time of the failure; null if the test passed. */
  readonly failedAtMs: number | null;
  /** What the lab would only warn about. */
  readonly warnings: readonly string[];
}

/** Runs `test`. The cluster must be fresh, with as many servers as the test asks for. */
export async function runLabTest(test: LabTest, cluster: LabCluster): Promise<LabReport> {
  argumentsOf('runLabTest').object('test', test, 'name', 'servers').object('cluster', cluster);
  const [h, run] = prepare(test, cluster);
  h.begin();
  const failure =
    (await failureOf(async () => {
      await run();
      h.end();
    })) ?? (await failureOf(() => h.cleanup()));
  return {
    name: test.name,
    passed: failure === null,
    failure: failure?.message ?? null,
    failedAtMs: failure?.atMs ?? null,
    warnings: h.warnings.slice(),
    ...h.figures(),
  };
}

function prepare(test: LabTest, cluster: LabCluster): readonly [LabFrame, () => Promise<void>] {
  if ('serve' in test) {
    const h = new KeyValueHarness(cluster, test);
    return [h, () => test.serve(h)];
  }
  const h = new Harness(cluster, test);
  return [h, () => test.run(h)];
}

/** Why `run` failed, or null. Throws what is not a failure of a test. */
async function failureOf(run: () => Promise<void> | void): Promise<LabFailure | null> {
  try {
    await run();
    return null;
  } catch (error) {
    if (error instanceof LabFailure) return error;
    throw error;
  }
}

/** The line that comes before a test: `Test (2A): initial election ...`. */
export function formatLabHeading(test: LabTest): string {
  argumentsOf('formatLabHeading').object('test', test, 'title');
  return `Test (${test.part}): ${test.title} ...`;
}

/**
 * The line that comes after it: `  ... Passed --   4.0  3   32    9170    0`, which are virtual seconds, peers, RPCs,
 * bytes and commands. A failure takes a second line.
 */
export function formatLabReport(report: LabReport): string {
  argumentsOf('formatLabReport').object('report', report, 'passed');
  const { passed, failure, seconds, peers, rpcs, bytes, commands } = report;
  const figures = [
    seconds.toFixed(1).padStart(4),
    ` ${peers}`,
    String(rpcs).padStart(4),
    String(bytes).padStart(7),
    String(commands).padStart(4),
  ].join(' ');
  const line = `  ... ${passed ? 'Passed' : 'Failed'} --  ${figures}`;
  return failure === null ? line : `${line}\n      ${failure}`;
}
