/** How `raft-sim merge` reports the shards of the lab's tests and of a directory's own tests. */
import { circumstances, readResults, restore, type Merger, type MergeRequest } from './merger.ts';
import { Reporters } from '../../options/reporters.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { labKind } from '../../../campaign/kinds/lab/definition.ts';
import { ownTestsKind } from '../../../campaign/kinds/lab/own-tests/definition.ts';
import { concludeLab, printLabFailure } from '../lab/campaign.ts';
import { printLabDetails } from '../lab/failure.ts';
import { allowOnly, buildOwnTests } from '../lab/own-tests/prepare.ts';
import { concludeOwnTests, printTestFailure } from '../lab/own-tests/report.ts';

export const labMerger: Merger = { kind: labKind, run: mergeLab };

export const ownTestsMerger: Merger = {
  kind: ownTestsKind,
  run: mergeOwnTests,
  async prepare(command) {
    allowOnly(command, ['--campaign', '--reporter']);
    await buildOwnTests({});
  },
};

async function mergeLab(request: MergeRequest): Promise<ExitCode> {
  const merged = readResults(request, labKind);
  const reporters = new Reporters(request.terminal, request.flags.reporter);
  const outcome = await restore(request, labKind, merged, (report) => {
    printLabFailure(reporters.console, report);
    printLabDetails(reporters.console, report);
  });
  return concludeLab(outcome, reporters, {
    ...circumstances(merged),
    interrupt: request.watch.interrupt,
  });
}

async function mergeOwnTests(request: MergeRequest): Promise<ExitCode> {
  const merged = readResults(request, ownTestsKind);
  const reporters = new Reporters(request.terminal, request.flags.reporter);
  const outcome = await restore(request, ownTestsKind, merged, (report) =>
    printTestFailure(reporters.console, merged.request, report),
  );
  const end = { ...circumstances(merged), interrupt: request.watch.interrupt };
  return concludeOwnTests(outcome, reporters, end);
}
