/**
 * Reports the results of `crash-points` that an earlier release has written. They number the points of a run
 * that only that release can repeat, so the report has their sums, and the failures whose files lie beside them.
 */
import { signatureDigest } from '../../../campaign/engine/failure-log.ts';
import { confirmFailure, reportStoredFailure } from '../../../campaign/failures/failure.ts';
import { storedFailures, type StoredRun } from '../../../campaign/failures/stored.ts';
import type { Merged } from '../../../campaign/journal/campaign-kind.ts';
import { divergedError } from '../../../campaign/journal/compatibility.ts';
import type {
  CrashNote,
  CrashState,
  StoredCrashRequest,
} from '../../../campaign/kinds/crash-points/definition.ts';
import { knownScenario } from '../../../campaign/kinds/fuzz/definition.ts';
import { decide, withRelease } from '../../../campaign/verdict.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { describeMissingShards, missingRow } from '../../output/campaign.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { grouped, plural } from '../../output/format.ts';
import { printViolation } from '../../output/print-violation.ts';
import { printRows, titleRows, verdictRows } from '../../output/report.ts';
import type { Terminal } from '../../output/terminal.ts';
import { printCrashDetails } from '../crash-points/report.ts';

/** Returns the exit code, which is never 0. Throws RaftSimError E_DIVERGED if no file shows one of the failures. */
export async function reportEarlierCrashPoints(
  terminal: Terminal,
  merged: Merged<StoredCrashRequest, CrashState>,
): Promise<ExitCode> {
  const { request, state, earlierRelease } = merged;
  const { tried, runs, failed, limited } = state;
  const scenario = knownScenario(request, request.source);
  const isOwn = ({ engine, peer, schedule }: StoredRun): boolean =>
    engine.version === earlierRelease &&
    peer.name === scenario.peer.name &&
    schedule.scenario === request.scenario;
  const found: readonly CrashNote[] = state.found;
  // A result does not name its files, so each is recognised by the signature of its violation.
  const unclaimed = [...new Set(found.map(({ directory = '.' }) => directory))]
    .flatMap((folder) => storedFailures(folder, isOwn, () => {}))
    .map((files) => reportStoredFailure(scenario, files.at(-1)!))
    .flatMap((each) => (each instanceof RaftSimError ? [] : each));
  const reports = found.map(({ signature, point }) => {
    const at = unclaimed.findIndex(({ violation }) => signatureDigest(violation) === signature);
    if (at < 0) throw divergedError(request.source, `no file with the failure of point ${point}`);
    return unclaimed.splice(at, 1)[0]!;
  });
  for (const report of reports) {
    const { violation, source } = report;
    const title = `VIOLATION of ${violation.property} (${violation.kind}) in ${source}`;
    printRows(terminal, titleRows(title, 'red'));
    printViolation(terminal, violation);
    await confirmFailure(scenario, report);
    printCrashDetails(terminal, { report });
  }
  const missing = describeMissingShards(merged);
  const gaps = ['a result does not say whether its run fails without a crash'];
  const verdict = withRelease(decide({ runs, failed, limited, missing, gaps }), earlierRelease);
  printRows(terminal, [
    ...titleRows(`Crash points of ${request.source}, scenario ${request.scenario}`),
    ['Points', `${grouped(tried)} tried`],
    ['Runs', `${grouped(runs)} with ${plural(Math.max(0, state.events), 'event')}`],
    ['Failures', failed === 0 ? 'none' : `${found.length} different, in ${plural(failed, 'run')}`],
    missingRow(missing),
    ...verdictRows(verdict),
  ]);
  return verdict.exitCode;
}
