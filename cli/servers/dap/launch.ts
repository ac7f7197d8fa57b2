/** Opens the run that a launch configuration names. */
import { z } from 'zod';
import { Session } from '../../../debugger/session.ts';
import { describeSystemError } from '../../../lib/system-error.ts';
import { conflictOf } from '../../../record/cause/conflict.ts';
import { NamedRun, openNamedRun, warningsOf } from '../../options/open-run.ts';
import { usage } from '../../options/parse.ts';
import { loadSetup } from '../../options/setup.ts';
import { Debuggee } from './debuggee.ts';

/** Editors add fields of their own, so unknown ones are no mistake. */
export const Launch = NamedRun.extend({
  at: z
    .union([z.int().nonnegative(), z.enum(['cause', 'violation'])])
    .optional()
    .describe('where to stop first; default: the cause, or the start of a run that passes'),
  peer: z
    .string()
    .optional()
    .describe('the module that exports the peer; FILE#NAME for a named export'),
  config: z
    .string()
    .optional()
    .describe('the configuration file; default: the nearest raft-sim.config.ts'),
  cwd: z.string().optional().describe('the directory that paths are relative to'),
});

/** The run at its first stop, and what to tell the user about it. Throws RaftSimError or ZodError. */
export async function launch(given: unknown, firstLine: number): Promise<[Debuggee, string[]]> {
  const { at = 'cause', peer, config, cwd, ...named } = Launch.parse(given);
  if (cwd !== undefined) enter(cwd);
  const options = Object.entries({ peer, config }).flatMap(([name, value]) =>
    value === undefined ? [] : `--${name}=${value}`,
  );
  await loadSetup([...process.argv.slice(2), ...options]);
  const opened = await openNamedRun('launch', named);
  const { recording } = opened;
  if (typeof at === 'number' && at > recording.length) {
    throw usage('at', String(at), `a position from 0 to ${recording.length}`);
  }
  const session = new Session(recording.peer, recording.schedule, recording);
  if (at === 'violation') session.toViolation();
  else session.seek(at === 'cause' ? (conflictOf(recording)?.cause ?? 0) : at);
  const debuggee = new Debuggee(session, String(named.run), firstLine);
  const hint =
    "Step Into follows the next event through the peer's code. Type 'help' here for more.";
  return [debuggee, [...warningsOf(opened), ...debuggee.stepper.summary(), hint]];
}

function enter(directory: string): void {
  try {
    process.chdir(directory);
  } catch (error) {
    throw usage('cwd', directory, 'a directory', describeSystemError(error));
  }
}
