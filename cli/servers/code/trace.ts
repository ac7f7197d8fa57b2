/**
 * The lines of a peer's code that one event executes. Runs repeat exactly, so the event is simply executed again while this
 * thread's own inspector single-steps through it. The result is a list, which a debugger walks in both directions.
 *
 * Only JavaScript and what compiles to it can be followed: not WebAssembly, QuickJS or another process.
 */
import type { Session, Debugger } from 'node:inspector';
import { relative, resolve } from 'node:path';
import { NONE, type Input } from '../../../contract/peer.ts';
import { valueAt } from '../../../record/paths.ts';
import type { Recording } from '../../../record/recording.ts';
import { childrenOf, isLog, partText } from '../../../sim/node/values.ts';
import {
  inspectorSession,
  onPause,
  scripts,
  type Resumption,
  breakOnCall,
  request,
  variablesOf,
} from './own-inspector.ts';
import type { Place } from './scripts.ts';

/** A call of one of the peer's functions; its place is where the function begins. */
export interface Call extends Place {
  readonly name: string;
  /** The line that made the call; null: the simulator did. */
  readonly caller: Line | null;
  readonly depth: number;
  /** What it was handed: the input of the step, the message in that, or neither. */
  readonly gets: 'input' | 'message' | null;
  /** The result in words, unless it is an object or nothing. */
  returned?: string;
}

/** A line that is about to be executed. */
export interface Line extends Place {
  readonly call: Call;
  /** A copy of the variables there, if they were asked for. */
  readonly locals: Readonly<Record<string, unknown>>;
}

export interface CodeTrace {
  /** Empty if no code ran that can be followed. */
  readonly lines: readonly Line[];
  /** Whether the step went on after the last line. */
  readonly isCut: boolean;
}

const MOST_PAUSES = 3_000;
/** Below this depth, variables are not copied: they show what the end of the step left there. */
const COPIED_LEVELS = 4;
/** The rooms that stand between the simulator and a peer. */
const PLUMBING = /^(?:sim|lib|host|record|campaign|deprecated)[/\\]/;

/** Follows event `number` through the code of its peer. It takes a few milliseconds a line. */
export function traceCode(
  recording: Recording,
  number: number,
  { locals = false } = {},
): CodeTrace {
  const node = recording.events[number]?.node ?? NONE;
  if (node === NONE || !recording.canResume) return { lines: [], isCut: false };
  // A peer that changes its state in place is brought back by its earlier inputs. That must be over by then.
  const previous = recording.touchesOf(node).numbers.findLast((event) => event < number) ?? 0;
  const world = recording.worldAt(Math.max(0, previous));
  world.runTo(number);
  const session = inspectorSession();
  const tracer = new Tracer(session, locals);
  const entry = recording.events[number]!.name === 'restart' ? 'init' : 'step';
  const breakpointId = breakOnCall(session, recording.peer[entry]);
  const stopListening = onPause((frames) => tracer.pausedAt(frames));
  try {
    world.runTo(number + 1);
  } finally {
    stopListening();
    request(session, 'Debugger.removeBreakpoint', { breakpointId });
  }
  return { lines: tracer.lines, isCut: tracer.pauses > MOST_PAUSES };
}

class Tracer {
  readonly lines: Line[] = [];
  pauses = 0;
  private readonly session: Session;
  private readonly keepsLocals: boolean;
  /** The height of the stack where the simulator calls the peer, the folder of the simulator, and what it hands over. */
  private door: {
    readonly height: number;
    readonly root: string;
    readonly input: Input | undefined;
  } | null = null;
  private hasEntered = false;
  /** The newest line of each call under way, with the height of its frame. */
  private open: { readonly height: number; readonly line: Line }[] = [];

  constructor(session: Session, keepsLocals: boolean) {
    this.session = session;
    this.keepsLocals = keepsLocals;
  }

  /** Takes note of a pause, and says how to go on. */
  pausedAt(frames: readonly Debugger.CallFrame[]): Resumption {
    const [frame, height] = [frames[0]!, frames.length];
    const mapped = scripts.locate(frame.location);
    // The breakpoint is in sim/peer/.
    this.door ??= {
      height,
      root: resolve(mapped!.source, '../../..'),
      input: variablesOf(this.session, frame)['input'] as Input | undefined,
    };
    if (++this.pauses > MOST_PAUSES || (this.hasEntered && height <= this.door.height))
      return 'resume';
    this.hasEntered = height > this.door.height;
    if (scripts.isOpaque(frame.location)) return 'stepOut';
    this.open = this.open.filter((each) => each.height <= height);
    if (mapped !== null && !PLUMBING.test(relative(this.door.root, mapped.source)))
      this.note(frame, height, mapped.place);
    return 'stepInto';
  }

  private note(frame: Debugger.CallFrame, height: number, place: Place): void {
    const { open, lines } = this;
    const before = open.at(-1)?.height === height ? open.pop()!.line : null;
    const call: Call = before?.call ?? {
      ...(scripts.locate(frame.functionLocation ?? frame.location)?.place ?? place),
      name: frame.functionName || '(anonymous)',
      caller: open.at(-1)?.line ?? null,
      depth: open.length,
      gets: open.at(-1)?.line.call.gets === null ? null : this.handedTo(frame),
    };
    const line =
      before?.line === place.line ? before : { ...place, call, locals: this.localsOf(frame) };
    if (line !== before) lines.push(line);
    if (frame.returnValue === undefined) open.push({ height, line });
    else if (frame.returnValue.value !== undefined)
      call.returned = partText(frame.returnValue.value, 40);
  }

  private handedTo(frame: Debugger.CallFrame): Call['gets'] {
    const values = Object.values(variablesOf(this.session, frame));
    const { input } = this.door!;
    // Wrappers may hand on a copy.
    const has = (like: { readonly type: string }): boolean =>
      values.some((each) => valueAt(each, ['type']) === like.type);
    if (input?.type === 'message' && has(input.message)) return 'message';
    return input !== undefined && has(input) ? 'input' : null;
  }

  private localsOf(frame: Debugger.CallFrame): Line['locals'] {
    const variables = this.keepsLocals ? variablesOf(this.session, frame) : {};
    return copyOf(variables, COPIED_LEVELS) as Line['locals'];
  }
}

/** The step goes on changing what is not frozen. */
function copyOf(value: unknown, levels: number): unknown {
  if (typeof value !== 'object' || value === null || levels === 0) return value;
  if (Object.isFrozen(value) || isLog(value) || ArrayBuffer.isView(value)) return value;
  if (Array.isArray(value)) return value.map((item) => copyOf(item, levels - 1));
  return Object.fromEntries(
    childrenOf(value).map(([name, item]) => [name, copyOf(item, levels - 1)]),
  );
}

/** What a trace through a peer's code says about its functions. */

/** Why a trace may be empty. */
export const NO_CODE = 'no JavaScript of a peer runs in this event, or the run is one of the lab';

/** A line and the lines that led to it, innermost first. */
export function stackOf(line: Line): Line[] {
  const { caller } = line.call;
  return caller === null ? [line] : [line, ...stackOf(caller)];
}

/** All calls in the order in which they began. */
export function callsOf({ lines }: CodeTrace): Call[] {
  return [...new Set(lines.map(({ call }) => call))];
}

/**
 * The function that handles the input; null if none ran. Dispatchers hand the input on, so it is followed inwards, always into
 * the call that does most. A function that returns a plain value only answers a question about the input.
 */
export function handlerOf(trace: CodeTrace): Call | null {
  const work = new Map<Call, number>();
  for (const { call } of trace.lines.flatMap(stackOf)) work.set(call, (work.get(call) ?? 0) + 1);
  const busiest = callsOf(trace).sort((a, b) => work.get(b)! - work.get(a)!);
  const within = (call: Call): Call => {
    const called = busiest.filter(
      (each) =>
        each.caller?.call === call &&
        each.returned === undefined &&
        4 * work.get(each)! > work.get(call)!,
    );
    const next = called.find(({ gets }) => gets !== null);
    if (next !== undefined) return within(next);
    // The handler of a message is handed that message. A timer or a write leaves nothing to hand on.
    return call.gets === 'message' ? call : (called[0] ?? call);
  };
  return busiest[0] === undefined ? null : within(busiest[0]);
}
