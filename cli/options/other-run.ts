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
import { failuresFolder } from './failures-folder.ts';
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
  // Stored failures need a parser that a passing seed otherwise does not load.
  if (![recordsFolder() ?? '', failuresFolder()].some((folder) => existsSync(folder))) return [];
  const { failuresOfSeed } = await import('./failures-of-seed.ts');
  const { peer, config, isConfigNamed } = currentSetup();
  const namesPeer = peer !== null || (isConfigNamed && config !== null);
  const namesScenario =
    splitToken(typed) !== null || (flags.scenario ?? flags.strategy) !== undefined;
  const { peers } = schedule.config;
  const last = failuresOfSeed(formatSeed(schedule.seed)).find(
    ({ options, scenario, servers = peers }) =>
      (!namesPeer || options === null) &&
      (!namesScenario || scenario === schedule.scenario) &&
      (flags.peers === undefined || servers === peers),
  );
  if (last === undefined || (last.hash === result.hash && result.violation !== null)) return [];
  const { options, scenario, servers = peers, target, property } = last;
  // With the same subject, only an edit or the choice of checks can have changed the run.
  if (options === null && scenario === schedule.scenario && servers === peers) return [];
  const words = `${flags.command} ${target}`;
  return [
    `${label('Warning')}this is not the run in which seed ${tokenOf({ scenario, seed: schedule.seed })} last violated ${property}`,
    label('That run') +
      (options === null ? commandLine(words) : `${invocation()} ${words} ${options}`),
  ].map((row) => printable(row));
}
