/** Notices that an incomplete seed has opened another run than the one that last failed under its number. */
import { existsSync } from 'node:fs';
import { printable } from '../../lib/errors.ts';
import { currentSetup } from '../../project/config/under-test.ts';
import { recordsFolder } from '../../project/files/state-directory.ts';
import { formatSeed } from '../../sim/random/choose.ts';
import { splitToken, tokenOf } from '../../sim/random/seed-token.ts';
import type { RunOutcome } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { commandLine } from '../output/command-lines.ts';
import { invocation, label } from '../output/format.ts';
import { TAKE_NEWEST, type TargetFlags } from './target.ts';

/**
 * Returns rows with the command that opens the failing run, or none. `typed` is the user's argument.
 * Whatever the command line names was meant, so a failure counts only if it agrees in that.
 */
export async function otherRunNotes(
  typed: string,
  flags: TargetFlags & { readonly command: string },
  { schedule, result }: { readonly schedule: Schedule; readonly result: RunOutcome },
): Promise<readonly string[]> {
  if (!TAKE_NEWEST.includes(flags.command)) return [];
  // The records need a parser that a passing seed otherwise does not load.
  if (!existsSync(recordsFolder() ?? '')) return [];
  const { readRecords } = await import('../../campaign/failures/last-campaign.ts');
  const { formatWords, isLoaded, optionsToLoad } = await import('./newest-failure.ts');
  const { peer, isConfigNamed } = currentSetup();
  const namesScenario =
    splitToken(typed) !== null || (flags.scenario ?? flags.strategy) !== undefined;
  const last = readRecords(() => {})
    .filter((record) => isLoaded(record) || (peer === null && !isConfigNamed))
    .toSorted((a, b) => (b.newest?.atMs ?? 0) - (a.newest?.atMs ?? 0))
    .flatMap((record) => record.failures.map((failure) => ({ ...failure, record })))
    .find(
      ({ seed, scenario, servers }) =>
        seed === formatSeed(schedule.seed) &&
        (!namesScenario || scenario === schedule.scenario) &&
        (flags.peers === undefined || servers === schedule.config.peers),
    );
  if (last === undefined || (last.hash === result.hash && result.violation !== null)) return [];
  const { record, scenario, servers, target = `${tokenOf(last)} --servers ${servers}` } = last;
  // With the same subject, only an edit or the choice of checks can have changed the run.
  if (isLoaded(record) && scenario === schedule.scenario && servers === schedule.config.peers)
    return [];
  const words = `${flags.command} ${target}`;
  const command = isLoaded(record)
    ? commandLine(words)
    : `${invocation()} ${words} ${formatWords(optionsToLoad(record))}`;
  return [
    `${label('Warning')}this is not the run in which seed ${tokenOf(last)} last violated ${last.property}`,
    label('That run') + command,
  ].map((row) => printable(row));
}
