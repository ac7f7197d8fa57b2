/** Runs one lab test on a cluster, and formats the result as the course does. */
import type { LabCluster } from './api/cluster.ts';
import { LabFailure, type LabFigures, type BaseHarness } from './harness/base-harness.ts';
import { Harness } from './harness/harness.ts';
import { KeyValueHarness } from './key-value/harness.ts';
import type { LabTest } from './suite/lab-test.ts';

/** The result of a test. For a failed test, the statistics count up to the failure. */
export interface LabReport extends LabFigures {
  readonly name: string;
  readonly passed: boolean;
  /** What was expected and found, and when; null if the test passed. */
  readonly failure: string | null;
  /** Virtual time of the failure; null if the test passed. */
  readonly failedAtMs: number | null;
  /** Anomalies that the course only warns about. */
  readonly warnings: readonly string[];
}

/** Runs `test`. The cluster must be fresh, with as many servers as the test asks for. */
export async function runLabTest(test: LabTest, cluster: LabCluster): Promise<LabReport> {
  const [h, run] = prepare(test, cluster);
  h.begin();
  const failure =
    (await catchFailure(async () => {
      await run();
      h.end();
    })) ?? (await catchFailure(() => h.cleanup()));
  return {
    name: test.name,
    passed: failure === null,
    failure: failure?.message ?? null,
    failedAtMs: failure?.atMs ?? null,
    warnings: h.warnings.slice(),
    ...h.figures(),
  };
}

function prepare(test: LabTest, cluster: LabCluster): readonly [BaseHarness, () => Promise<void>] {
  if ('serve' in test) {
    const h = new KeyValueHarness(cluster, test);
    return [h, () => test.serve(h)];
  }
  const h = new Harness(cluster, test);
  return [h, () => test.run(h)];
}

/** Returns the LabFailure that `run` throws, or null. Rethrows any other error. */
async function catchFailure(run: () => Promise<void> | void): Promise<LabFailure | null> {
  try {
    await run();
    return null;
  } catch (error) {
    if (error instanceof LabFailure) return error;
    throw error;
  }
}

/** Formats the line before a test: `Test (2A): initial election ...`. */
export function formatLabHeading(test: LabTest): string {
  return `Test (${test.part}): ${test.title} ...`;
}
