/** Files that name a run of the lab, as the target of a command. */
import { isLabRunFile, openLabRun, type OpenedLabRun } from '../../campaign/kinds/lab/open.ts';
import { configUnderTest } from '../../project/config/under-test.ts';
import { usage } from './parse.ts';
import { drawnBy, type TargetFlags } from './target.ts';

/**
 * The run that `target` names, done again; null: it is another kind of target. Throws RaftSimError E_USAGE on options for what
 * the test decides, and as `openLabRun` does.
 */
export async function labRunOf(
  command: string,
  target: string,
  flags: TargetFlags & { readonly lenient?: true },
): Promise<OpenedLabRun | null> {
  if (!isLabRunFile(target)) return null;
  // Refuses what may stand beside a seed only.
  drawnBy(command, target, flags);
  const config = configUnderTest();
  const refused = [
    ['--lenient', flags.lenient],
    ['--end-to-end', flags.endToEnd],
    // The configuration file may leave out rules for other commands.
    ['--without', flags.without === config.without ? undefined : flags.without],
    ['--with', flags.with === config.with ? undefined : flags.with],
  ].find(([, value]) => value !== undefined);
  if (refused === undefined) return openLabRun(target);
  throw usage(String(refused[0]), target, 'a schedule file or a seed beside this option');
}
