/** A result remembers what has failed again in its history, because `merge` and `--resume` may not have that history. */
import { join } from 'node:path';
import { printable } from '../../lib/errors.ts';
import { isEarlierVersion } from '../../lib/node/package-version.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { tokenOf } from '../../sim/random/seed-token.ts';
import { isFailedBy, type Regression } from '../corpus/regressions.ts';
import type { RegressionOutcome } from '../corpus/round.ts';
import { failureFileName } from '../failures/failure.ts';
import { readFailure } from '../failures/stored.ts';
import type { CarriedFailure } from '../journal/campaign-kind.ts';
import { asUnfixed, type Unfixed } from './unfixed.ts';

/** The outcome is that of the runs before the seeds. A failure that is no regression was once a hang. */
export function carriedFailures(
  { regressions }: Unfixed,
  { failures, hang }: RegressionOutcome,
): CarriedFailure[] {
  const violations = failures.flatMap(({ regression, schedule, violation, result }) => {
    const earlier =
      regression === undefined
        ? schedule
        : regressions.find(({ name }) => name === regression)?.file.schedule;
    return earlier === undefined
      ? []
      : { seed: tokenOf(earlier), property: violation.property, hash: result.hash };
  });
  return hang === undefined ? violations : [...violations, { seed: tokenOf(hang), property: null }];
}

/** Turns each failure whose file lies beside its result into a regression. The others can only be counted. */
export function restoreCarried(
  scenario: Scenario,
  all: readonly CarriedFailure[] = [],
  folder = '.',
): { readonly regressions: readonly Regression[]; readonly others: readonly CarriedFailure[] } {
  // Several shards may carry one failure, and any of them may have its file.
  const regressions = new Map<string, Regression>();
  const others = new Map(all.map((each) => [each.seed, each]));
  for (const each of all) {
    const { seed, property, hash = '', directory = folder } = each;
    const path = join(directory, failureFileName(property ?? '', hash));
    const file = readFailure(path, () => {}).at(-1);
    if (file?.path !== path) continue;
    const regression = asUnfixed(scenario, file, seed, path);
    // The file of an earlier release may pass without a repair, and its failure must still count.
    if (isEarlierVersion(file.engine.version) && !isFailedBy(regression, scenario.peer)) continue;
    regressions.set(seed, regression);
    others.delete(seed);
  }
  return { regressions: [...regressions.values()], others: [...others.values()] };
}

export function describeCarried({ seed, property }: CarriedFailure): string {
  const fault = property === null ? 'does not end' : `violates ${property}`;
  return printable(`seed ${seed} of an earlier campaign still ${fault}`);
}
