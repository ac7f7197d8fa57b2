/** `raft-sim step`: walks over a run at the terminal, or by commands from a pipe. */
import type { Command } from 'commander';
import { Option } from 'commander';
import { writeArtefactTo } from '../../campaign/files/artefact.ts';
import { saveRun } from '../../campaign/files/save-run.ts';
import { allExports } from '../../record/exports/index.ts';
import { Session } from '../../debugger/session.ts';
import { Stepper } from '../../debugger/stepper/stepper.ts';
import type { StepperIo } from '../../debugger/stepper/command.ts';
import type { Recording } from '../../record/recording.ts';
import type { Peer } from '../../contract/peer.ts';
import type { ExitCode } from '../terminal/exit-codes.ts';
import { printable } from '../../lib/errors.ts';
import { wrapBelow } from '../../lib/wrap.ts';
import { completePeer } from '../../sim/guard/complete-peer.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import type { Expectation } from '../../sim/schedule/file/schedule-file.ts';
import { plural } from '../terminal/format.ts';
import { STEP_HELP } from '../options/help.ts';
import { labRunOf } from '../options/lab-run.ts';
import { parseInteger, usage } from '../options/parse.ts';
import type { TargetFlags } from '../options/target.ts';
import { runOf, withTarget } from '../options/target.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { columnsOf } from '../terminal/terminal.ts';
import { exportText, parseFormat } from '../export/format.ts';
import type { StepInput } from './conversation.ts';
import { converse } from './conversation.ts';
import { historyFile } from './history.ts';
import { conflictOf } from '../../record/cause/conflict.ts';

interface StepFlags extends TargetFlags {
  readonly at?: number;
  readonly atCause?: true;
  readonly atViolation?: true;
}

/** Adds the command to `program`. */
export function addStepCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  withTarget(program.command('step'))
    .description('step through a run: forwards, backwards, and what-if')
    .option('--at <K>', 'start at this position', (text) =>
      parseInteger('--at', text, 0, 10_000_000),
    )
    .addOption(
      new Option('--at-cause', 'start just before the first step that went wrong').conflicts([
        'at',
        'atViolation',
      ]),
    )
    .option('--at-violation', 'start just before the event that violates a property')
    .addHelpText('after', STEP_HELP)
    .action(async (target: string, flags: StepFlags) => {
      const { peer, schedule, ...known } = await targetOf(target, flags);
      const width = columnsOf(process.stdout);
      const { at, atCause = false, atViolation = false } = flags;
      const options = { at, atCause, atViolation, width, ...known };
      const input = process.stdin.isTTY
        ? { screen: process.stdout, history: historyFile(process.env) }
        : { screen: null };
      finish(await step(terminal, peer, schedule, options, { stream: process.stdin, ...input }));
    });
}

/** The run to step through, and what is known of it. */
async function targetOf(
  target: string,
  flags: StepFlags,
): Promise<Pick<Recording, 'peer' | 'schedule'> & Pick<StepOptions, 'expect' | 'recording'>> {
  const labRun = await labRunOf('step', target, flags);
  if (labRun !== null) {
    const { recording, file } = labRun;
    const { peer, schedule } = recording;
    return { peer, schedule, recording, expect: file.expect };
  }
  const { scenario, schedule, expect } = runOf('step', target, flags);
  return { peer: completePeer(scenario.peer), schedule, expect };
}

export interface StepOptions {
  /** The position to begin at. */
  readonly at?: number | undefined;
  /** Whether to begin just before the event that breaks the property. */
  readonly atViolation: boolean;
  /** Whether to begin just before the cause of that. */
  readonly atCause?: boolean;
  /** How many characters fit into a line; left out: any number. */
  readonly width?: number | undefined;
  /** What the run came to when it was recorded, if that is known. */
  readonly expect?: Expectation | null;
  /** The run, if it has been recorded already. */
  readonly recording?: Recording;
}

/** Steps through the run of `schedule` until `input` ends or says so. Throws RaftSimError E_USAGE on a position outside the run. */
export async function step(
  terminal: Terminal,
  peer: Peer,
  schedule: Schedule,
  options: StepOptions,
  input: StepInput,
): Promise<ExitCode> {
  const session = new Session(peer, schedule, options.recording);
  goTo(session, options);
  const stepper = new Stepper(session, ioOf(terminal, options.width ?? Infinity));
  warn(terminal, session, options.expect ?? null);
  stepper.begin();
  return converse(terminal, stepper, input);
}

function goTo(session: Session, { at, atCause = false, atViolation }: StepOptions): void {
  const { length } = session.recording;
  if (at !== undefined) {
    if (at > length) throw usage('--at', String(at), `a position from 0 to ${length}`);
    session.seek(at);
  }
  if ((atCause || atViolation) && session.recording.violation === null) {
    const option = atCause ? '--at-cause' : '--at-violation';
    throw usage(option, 'a run that violates no property', 'one that does');
  }
  if (atCause) session.seek(conflictOf(session.recording)!.cause);
  if (atViolation) session.toViolation();
}

/** Whoever looks for a failure should know that this is not the run in which it was seen. */
function warn(terminal: Terminal, { recording }: Session, expect: Expectation | null): void {
  const { result } = recording;
  const say = (text: string): void => terminal.out(terminal.style('yellow', printable(text)));
  const passed = result.inapplicable.length;
  if (passed > 0) say(`${plural(passed, 'decision')} no longer applied: see replay.`);
  if (expect === null || expect.hash === result.hash) return;
  const recorded = expect.property ?? expect.verdict;
  say(
    `This is not the run that the file recorded (${recorded}, hash ${expect.hash}): the peer, the checks or the simulator has changed since.`,
  );
}

function ioOf(terminal: Terminal, width: number): StepperIo {
  return {
    out(line, style): void {
      const safe = printable(line);
      // What goes on below a line is set in further than it.
      const indent = safe.search(/\S|$/) + 4;
      for (const each of wrapBelow(safe, indent, width)) {
        terminal.out(style === undefined ? each : terminal.style(style, each));
      }
    },
    save(recording: Recording, path): string {
      if (recording.canResume) return saveRun(recording.peer, recording.schedule, path);
      throw usage('save', 'a run that a script drove', 'the run of a schedule');
    },
    export: (recording: Recording, name, path) => {
      const format = parseFormat(name);
      const file = path ?? `run-${format.name}.${format.extension}`;
      writeArtefactTo(file, exportText(recording, format), 'export');
      return file;
    },
    exportFormats: allExports().map(({ name }) => name),
    width,
  };
}
