/** The state of a debug session, and the launch request that creates it. */
import { basename } from 'node:path';
import { Handles } from '@vscode/debugadapter';
import type { DebugProtocol as Dap } from '@vscode/debugprotocol';
import { z } from 'zod';
import { watchLoadedCode } from '../code/changes.ts';
import type { PeerId } from '../../../contract/peer.ts';
import { Session } from '../../../debugger/session.ts';
import { rejectArgument } from '../../../debugger/stepper/command.ts';
import { didYouMean } from '../../../lib/errors.ts';
import { describeSystemError } from '../../../lib/node/system-errors.ts';
import { conflictOf } from '../../../record/cause/conflict.ts';
import { QuietStepper } from '../../commands/step/io.ts';
import { openNewestFailure } from '../../options/newest-failure.ts';
import { NamedRun, openNamedRun, requirePosition } from '../../options/open-run.ts';
import { usage } from '../../options/parse.ts';
import { loadSetupOfRun } from '../../options/setup.ts';
import type { Call, TracedLine } from '../../../project/source/trace.ts';
import type { Conventions } from './conventions.ts';

/** The thread of the whole cluster. Server k is thread k + 1, so this corresponds to NONE. */
export const SCHEDULE_THREAD = 1;

/** A stack frame: one server's view of the cluster at a position, or a line of code. */
export interface Frame {
  readonly position: number;
  readonly node: PeerId;
  readonly line?: TracedLine;
}

/** An expandable variable. `path` is its name in predicates, such as `n2.log`, if it has one. */
export interface Expandable {
  readonly read: () => unknown;
  readonly path?: string | undefined;
}

export class Debuggee {
  readonly session: Session;
  readonly stepper: QuietStepper;
  readonly name: string;
  /** The editor's number for the first line of a file: 0 or 1. */
  readonly firstLine: number;
  readonly conventions: Conventions;
  /** Inside the next event's code, its traced lines and the index of the current one. */
  code: { readonly lines: readonly TracedLine[]; readonly at: number } | null = null;
  /** Handles are valid until the next stop. */
  readonly frames = new Handles<Frame>();
  readonly values = new Handles<Expandable>();
  /** Caches handlers by input kind and role, because finding one needs a trace. */
  readonly handlers = new Map<string, Call | null>();
  /** Returns the files of the code under test that have changed since the launch. */
  readonly changedFiles = watchLoadedCode();

  constructor(session: Session, name: string, conventions: Conventions) {
    this.session = session;
    this.stepper = new QuietStepper(session);
    this.name = basename(name, '.json');
    this.firstLine = conventions.firstLine;
    this.conventions = conventions;
  }

  /** The current run or branch as a document, with one event on each line. */
  get source(): Dap.Source {
    const { number } = this.session.line;
    const name = `${this.name}${number === 0 ? '' : ` branch ${number}`}.raft-schedule`;
    return { name, sourceReference: number + 1 };
  }

  /** Throws RaftSimError E_USAGE if there is no such thread. */
  serverOf(threadId: number): PeerId {
    const node = threadId - SCHEDULE_THREAD;
    if (Number.isInteger(node) && node >= 0 && node <= this.session.recording.size) return node;
    return rejectArgument('threadId', String(threadId), 'the id of a thread');
  }

  /** Throws RaftSimError E_USAGE if the frame belongs to an earlier stop. */
  frameOf(id: number): Frame {
    return this.frames.get(id) ?? rejectArgument('frameId', String(id), 'a frame of this stop');
  }
}

/** The launch configuration, without the fields that editors add. */
export const Launch = NamedRun.extend({
  run: NamedRun.shape.run
    .optional()
    .describe('a seed, or the path of a schedule file or trace; default: the newest failure'),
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

/** What editors add to a launch configuration for their own use. Their private fields begin with `_`. */
const EDITOR_FIELDS =
  `adapter debugServer internalConsoleOptions label linux name noDebug osx postDebugTask
  preLaunchTask presentation request serverReadyAction suppressMultipleSessionWarning type windows`.split(
    /\s+/,
  );

/** A misspelt field would open another run. Throws RaftSimError E_USAGE. */
function rejectUnknownFields(given: object): void {
  const names = Object.keys(Launch.shape);
  const unknown = Object.keys(given).find(
    (name) => !names.includes(name) && !EDITOR_FIELDS.includes(name) && !name.startsWith('_'),
  );
  if (unknown === undefined) return;
  throw usage(
    'launch',
    unknown,
    `one of the fields ${names.join(', ')}`,
    didYouMean(unknown, names),
  );
}

/**
 * Opens the run at its first stop. Also returns the lines to print. Throws RaftSimError or
 * ZodError.
 */
export async function launch(
  given: object,
  conventions: Conventions,
): Promise<[Debuggee, string[]]> {
  rejectUnknownFields(given);
  const { at = 'cause', peer, config, cwd, ...named } = Launch.parse(given);
  const { toPath } = conventions;
  if (cwd !== undefined) enter(toPath(cwd));
  if (typeof named.run === 'string') named.run = toPath(named.run);
  const options = Object.entries({ peer, config }).flatMap(([name, value]) =>
    value === undefined
      ? []
      : `--${name}=${toPath(value)}${/^file:[^#]*(#.*)/.exec(value)?.[1] ?? ''}`,
  );
  const args = ['dap', ...process.argv.slice(3), ...options];
  await loadSetupOfRun(args, named);
  const notes: string[] = [];
  const run =
    named.run ?? (await openNewestFailure({ err: (line) => void notes.push(line) }, args));
  const opened = await openNamedRun('launch', { ...named, run });
  const { recording } = opened;
  if (typeof at === 'number') requirePosition('at', at, recording);
  const session = new Session(recording.peer, recording.schedule, recording);
  if (at === 'violation') session.toViolation();
  else session.seek(at === 'cause' ? (conflictOf(recording)?.cause ?? 0) : at);
  const debuggee = new Debuggee(session, String(run), conventions);
  return [debuggee, [...notes, ...opened.notes, ...debuggee.stepper.summary()]];
}

function enter(directory: string): void {
  try {
    process.chdir(directory);
  } catch (error) {
    throw usage('cwd', directory, 'a directory', describeSystemError(error));
  }
}
