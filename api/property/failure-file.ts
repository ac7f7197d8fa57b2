/** Saves the failure of a property test, and prints the commands that open it. */
import { isAbsolute, join, relative } from 'node:path';
import { argumentsOf } from '../../lib/arguments.ts';
import { printable } from '../../lib/errors.ts';
import { shellQuote } from '../../lib/shell.ts';
import { nearestConfig } from '../../project/config/find-config.ts';
import { writeArtefactTo } from '../../project/files/artefact.ts';
import { installedCommand } from '../../project/files/package-manager.ts';
import { CONFIG_FILE, UNKNOWN_MODULE } from '../../project/files/recorded-peer.ts';
import { decidedRun, fileOfRun, recordRun } from '../../project/files/recorded-run.ts';
import { isCustom } from '../../sim/check/invariants/index.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { printScheduleFile, type PeerOrigin } from '../../sim/schedule/file/schedule-file.ts';
import { paragraph, type FailedRun, type Saved } from './failure.ts';
import type { Tested } from './recorded.ts';

/** Where a failure is saved, and how its commands find the peer. */
export interface FailureOptions {
  /** The directory in which a reported failure is saved; null for none. Default: `failures`. */
  readonly failures?: string | null | undefined;
  /**
   * The module that exports the peer, as `FILE` or `FILE#EXPORT`, from the working directory. It
   * completes the printed commands.
   */
  readonly peerModule?: string | undefined;
}

/** Throws RaftSimError E_USAGE, naming `source`, unless the options are valid. */
export function checkFailureOptions(source: string, options: FailureOptions): void {
  const { failures = null, peerModule = '' } = options;
  argumentsOf(source)
    .text('failures', failures ?? '')
    .text('peerModule', peerModule);
}

/** A file must name a scenario that the command line knows. This one runs the peer under test. */
export const ANY_SCENARIO = 'portfolio';

/** Writes a file that is named after `hash`. It never throws, because that would hide the failure. */
export function saveFailure(
  tested: Tested,
  { failures = 'failures' }: FailureOptions,
  { peer, schedule: failing, violation }: FailedRun,
  hash: string,
): Saved {
  if (failures === null) return { lines: [], target: null };
  const path = join(failures, `property-${hash.slice(0, 8)}.json`);
  try {
    const { schedule, recorded } = decidedRun(peer, failing, recordRun(peer, failing));
    const file = { ...fileOfRun(peer, schedule, recorded), peer: tested.origin };
    writeArtefactTo(path, printScheduleFile(file), 'failures');
    const where = `Saved to ${printable(fromHere(path))}`;
    const again = (peer === tested.peer ? recorded : recordRun(tested.peer, schedule)).result;
    const [found, wanted] = [again.violation, violation].map((it) => it && signatureOf(it));
    if (found === wanted) return { lines: [where], target: shellQuote(fromHere(path)) };
    const advice =
      'The command line does not reproduce this failure. To repeat it, load the file with ' +
      'schedulesFrom and pass it to simulate with the same options.';
    return { lines: [where, ...paragraph(advice)], target: null };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { lines: paragraph(`Not saved: ${reason}`), target: null };
  }
}

/** What the commands of a report open. */
export interface Targets {
  readonly file: string | null;
  /** The seed of the whole run, with its options. */
  readonly seed?: string | null;
  /** Whether the run has a scenario that only a configuration can give to the command line. */
  readonly needsConfig?: boolean;
}

/** The commands that open a failure, each below a sentence that says what it does. */
export function commandLines(
  { name, file: module }: PeerOrigin,
  violation: Violation | null,
  { file, seed = null, needsConfig = false }: Targets,
): string[] {
  if ((file ?? seed) === null) return [];
  const program = import.meta.url.endsWith('.ts') ? 'npm run -s raft-sim --' : installedCommand();
  const config = findConfig();
  const isUnknown = module === UNKNOWN_MODULE;
  // A test reads no configuration, whose options or checks could make the command pass.
  const ignoresConfig =
    config !== null && !needsConfig && (violation === null || !isCustom(violation.property));
  const peer = isUnknown
    ? config === null
      ? ' --peer FILE#EXPORT'
      : ''
    : optionsFor(module, ignoresConfig);
  const advice =
    `${config === null ? 'FILE#EXPORT is' : `Unless ${config} names this peer, add --peer FILE#EXPORT,`} ` +
    `the module that exports ${JSON.stringify(name)}. The option peerModule has it printed here.`;
  return [
    ...(seed === null ? [] : ['Replay the whole run:', `  ${program} replay ${seed}${peer}`]),
    ...(file === null ? [] : ['Step through the file:', `  ${program} step ${file}${peer}`]),
    ...(isUnknown ? paragraph(advice) : []),
  ];
}

/** The options that load `module`, each with a leading space. A built-in peer has no module. */
function optionsFor(module: string | undefined, ignoresConfig: boolean): string {
  const last = ignoresConfig ? ' --no-config' : '';
  if (module === undefined) return last;
  const path = shellQuote(fromHere(module));
  return CONFIG_FILE.test(module) ? ` --config ${path}` : ` --peer ${path}${last}`;
}

/** The configuration file that a command would find, even if it could not load it. */
function findConfig(): string | null {
  try {
    return nearestConfig(process.cwd());
  } catch {
    return 'the configuration';
  }
}

function fromHere(path: string): string {
  const near = isAbsolute(path) ? relative('.', path) : path;
  return near.length < path.length ? near : path;
}
