/** `simulate` for property tests. A failure that gets reported is also saved for the debugger. */
import { existsSync } from 'node:fs';
import { isAbsolute, join, relative } from 'node:path';
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { printable } from '../../lib/errors.ts';
import { writeArtefactTo } from '../../project/files/artefact.ts';
import { fileOfRun, recordRun } from '../../project/files/recorded-run.ts';
import { scenarios } from '../../scenarios/index.ts';
import { withClients } from '../../scenarios/subject.ts';
import { signatureOf } from '../../sim/check/signature.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { scheduleOf } from '../../sim/schedule/arguments.ts';
import { withRules, type RuleChoice } from '../../sim/schedule/config.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Schedule, ScheduleLike } from '../../sim/schedule/schedule.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import {
  paragraph,
  runForTest,
  type CheckOptions,
  type SaveFailure,
  type SimulatedRun,
} from './failure.ts';

/** `checks`, `without` and `with` select checks, on top of what the schedule selects. */
export interface SimulateOptions extends CheckOptions, RuleChoice {
  /**
   * The directory in which `expectSafe` and `toBeSafe` save a failure; null for none. Default:
   * `failures`.
   */
  readonly failures?: string | null | undefined;
  /**
   * The module that exports the peer, as `FILE` or `FILE#EXPORT`. It completes the printed command.
   */
  readonly peerModule?: string | undefined;
}

/**
 * Runs `schedule` with `peer` to its end or to the first violation, deterministically. A violation
 * is returned, not thrown. Throws RaftSimError for an invalid argument.
 */
export function simulate<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  givenSchedule: ScheduleLike,
  options: SimulateOptions = {},
): SimulatedRun {
  const check = argumentsOf('simulate').object('options', options);
  const { failures = 'failures', peerModule } = options;
  if (failures !== null) check.text('failures', failures);
  if (peerModule !== undefined) check.text('peerModule', peerModule);
  const given = scheduleOf(givenSchedule, 'simulate');
  const config = withRules(given.config, options);
  const schedule = config === given.config ? given : { ...given, config };
  const save: SaveFailure = (failing, violation, hash) => {
    if (failures === null) return [];
    const shared = fileNames.get(givenSchedule);
    const name = shared?.get(peer) ?? `property-${hash.slice(0, 8)}.json`;
    shared?.set(peer, name);
    return saveFailure(peer, failing, violation, join(failures, name), peerModule);
  };
  return runForTest(peer, schedule, options, save);
}

/**
 * fast-check fails a property many times while it shrinks a schedule. All of these schedules share
 * one file for each peer, which ends up with the last failure: the one that fast-check reports.
 */
const fileNames = new WeakMap<ScheduleLike, WeakMap<object, string>>();

/** Returns a function that makes a schedule share the failure file of `original`. */
export function failureFileSharer(original: Schedule): (schedule: Schedule) => void {
  const names = fileNames.get(original) ?? new WeakMap();
  return (schedule) => void fileNames.set(schedule, names);
}

/** A file must name a registered scenario. This one runs the peer under test. */
const SCENARIO = 'portfolio';

/** Writes the file, and returns the lines that name it. An error must not hide the violation. */
function saveFailure(
  peer: Peer,
  failing: Schedule,
  violation: Violation,
  path: string,
  peerModule: string | undefined,
): string[] {
  const planted = scenarios.find((each) => each.planted && each.peer === peer);
  // The command line gives a user's peer a default service, so record the run with that.
  const tested = planted?.peer ?? withClients(peer);
  const schedule = { ...failing, scenario: planted?.name ?? SCENARIO };
  try {
    const reproduces = (candidate: Schedule): boolean => {
      const again = recordRun(tested, candidate).result.violation;
      return again !== null && signatureOf(again) === signatureOf(violation);
    };
    // With another service, clients send other requests. Decisions fix the requests.
    const exact = reproduces(schedule) ? schedule : toDecisions(peer, schedule).schedule;
    const canDebug = exact === schedule || reproduces(exact);
    const [savedPeer, saved] = canDebug ? [tested, exact] : [peer, schedule];
    const file = fileOfRun(savedPeer, saved, recordRun(savedPeer, saved));
    writeArtefactTo(path, printScheduleFile(file), 'failures');
    const where = `Saved to ${printable(fromHere(path))}`;
    if (canDebug) return [where, ...debugCommand(peer, path, peerModule, planted !== undefined)];
    const advice =
      'The command line does not reproduce this failure. To repeat it, load the file with ' +
      'schedulesFrom and pass it to simulate with the same options.';
    return [where, ...paragraph(advice)];
  } catch (error) {
    return paragraph(`Not saved: ${error instanceof Error ? error.message : String(error)}`);
  }
}

function debugCommand(
  peer: Peer,
  path: string,
  peerModule: string | undefined,
  isPlanted: boolean,
): string[] {
  const program = import.meta.url.endsWith('.ts')
    ? 'npm run -s raft-sim --'
    : 'npx --no -- raft-sim';
  const command = `  ${program} step ${shellWord(path)}`;
  const intro = 'Open it in the debugger:';
  if (peerModule !== undefined)
    return [intro, `${command} \\`, `    --peer ${shellWord(peerModule)}`];
  if (isPlanted) return [intro, command];
  const config = ['ts', 'mts', 'js', 'mjs']
    .map((extension) => `raft-sim.config.${extension}`)
    .find((name) => existsSync(name));
  const condition = config === undefined ? 'Add' : `Unless ${config} names this peer, add`;
  const advice =
    `${condition} --peer FILE#EXPORT, the module that exports ${JSON.stringify(peer.name)}. ` +
    'To have it printed here, pass it to simulate as peerModule.';
  return [intro, command, ...paragraph(advice)];
}

function fromHere(path: string): string {
  const near = isAbsolute(path) ? relative('.', path) : path;
  return near.length < path.length ? near : path;
}

/** A path as one word for a POSIX shell. */
function shellWord(path: string): string {
  const text = printable(fromHere(path)).replace(/^-/, './-');
  return /^[\w./@%+=:,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
