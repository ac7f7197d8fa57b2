/** What an editor debugs: a session, and maybe a line of the peer's code within its next event. */
import { basename } from 'node:path';
import { Handles } from '@vscode/debugadapter';
import type { DebugProtocol as Dap } from '@vscode/debugprotocol';
import { z } from 'zod';
import type { PeerId } from '../../../contract/peer.ts';
import { Session } from '../../../debugger/session.ts';
import { refuse } from '../../../debugger/stepper/command.ts';
import { describeSystemError } from '../../../lib/system-error.ts';
import { conflictOf } from '../../../record/cause/conflict.ts';
import { QuietStepper } from '../../commands/step/io.ts';
import { NamedRun, openNamedRun } from '../../options/open-run.ts';
import { usage } from '../../options/parse.ts';
import { loadSetup } from '../../options/setup.ts';
import type { Call, Line } from '../code/trace.ts';

/** The thread of the whole cluster. Server k is thread k + 1, so that this one is that of NONE. */
export const SCHEDULE_THREAD = 1;

/** What a stack frame shows: the cluster at a position as a server sees it, or a line of code. */
export interface Frame {
  readonly position: number;
  readonly node: PeerId;
  readonly line?: Line;
}

/** What the editor can unfold. `path`: its name in predicates, if it has one: `n2.log`. */
export interface Unfoldable {
  readonly read: () => unknown;
  readonly path?: string | undefined;
}

export class Debuggee {
  readonly session: Session;
  readonly stepper: QuietStepper;
  readonly name: string;
  /** The number that the editor gives to the first line of a file. */
  readonly firstLine: number;
  /** The lines of the next event and the one that comes next, once the user has stepped into it. */
  code: { readonly lines: readonly Line[]; readonly at: number } | null = null;
  /** Handles hold until the next stop. */
  readonly frames = new Handles<Frame>();
  readonly values = new Handles<Unfoldable>();
  /** By kind of input and role, as finding one takes a trace. */
  readonly handlers = new Map<string, Call | null>();

  constructor(session: Session, name: string, firstLine: number) {
    this.session = session;
    this.stepper = new QuietStepper(session);
    this.name = basename(name, '.json');
    this.firstLine = firstLine;
  }

  /** The current run or branch as a document, with one event a line. */
  get source(): Dap.Source {
    const { number } = this.session.line;
    const name = `${this.name}${number === 0 ? '' : ` branch ${number}`}.raft-schedule`;
    return { name, sourceReference: number + 1 };
  }

  /** Throws RaftSimError E_USAGE if there is no such thread. */
  serverOf(threadId: number): PeerId {
    const node = threadId - SCHEDULE_THREAD;
    if (Number.isInteger(node) && node >= 0 && node <= this.session.recording.size) return node;
    return refuse('threadId', String(threadId), 'the id of a thread');
  }

  /** Throws RaftSimError E_USAGE if the frame is of an earlier stop. */
  frameOf(id: number): Frame {
    return this.frames.get(id) ?? refuse('frameId', String(id), 'a frame of this stop');
  }
}

/** Opens the run that a launch configuration names. */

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
  return [debuggee, [...opened.notes, ...debuggee.stepper.summary(), hint]];
}

function enter(directory: string): void {
  try {
    process.chdir(directory);
  } catch (error) {
    throw usage('cwd', directory, 'a directory', describeSystemError(error));
  }
}
