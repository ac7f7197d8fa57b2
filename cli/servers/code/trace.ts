/**
 * Traces the lines of a peer's code that one event executes. Runs are deterministic, so the event
 * is executed again while this thread's inspector single-steps through it. The result is a list,
 * which a debugger can walk in both directions.
 *
 * Only JavaScript, and what compiles to it, can be traced. WebAssembly, QuickJS and other processes
 * cannot.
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
  readVariables,
} from './own-inspector.ts';
import type { Place } from './scripts.ts';

/** A call of one of the peer's functions. Its place is the start of the function. */
export interface Call extends Place {
  readonly name: string;
  /** The calling line, or null if the simulator made the call. */
  readonly caller: TracedLine | null;
  readonly depth: number;
  /** Whether it received the step's input, the message in that input, or neither. */
  readonly gets: 'input' | 'message' | null;
  /** The return value as text, if it is a primitive other than undefined. */
  returned?: string;
}

/** A line that is about to be executed. */
export interface TracedLine extends Place {
  readonly call: Call;
  /** A copy of the variables at this line, if the `locals` option was set. */
  readonly locals: Readonly<Record<string, unknown>>;
}

export interface CodeTrace {
  /** Empty if no traceable code ran. */
  readonly lines: readonly TracedLine[];
  /** Whether the trace was cut off before the end of the step. */
  readonly isCut: boolean;
}

const MAX_PAUSES = 3_000;
/** Variables are copied to this depth. Deeper values show their state at the end of the step. */
const COPIED_LEVELS = 4;
/** The simulator's own folders, whose frames are omitted. */
const SIMULATOR_FOLDERS =
  /^(?:sim|lib|host|record|campaign|deprecated|lab[/\\](?:api|bridge|go))[/\\]/;
/** Code that runs a peer in another process or in WebAssembly, and calls no JavaScript of it. */
const FOREIGN_HOSTS = /^(?:host[/\\](?:lines|wasm)|lab[/\\]go)[/\\]/;

/** Traces event `number` through its peer's code. This takes a few milliseconds for each line. */
export function traceCode(
  recording: Recording,
  number: number,
  { locals = false } = {},
): CodeTrace {
  const node = recording.events[number]?.node ?? NONE;
  if (node === NONE || !recording.canResume) return { lines: [], isCut: false };
  // A mutable peer is restored by repeating earlier inputs. Going through the server's previous
  // event does that before the trace starts.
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
  return { lines: tracer.lines, isCut: tracer.pauses > MAX_PAUSES };
}

class Tracer {
  readonly lines: TracedLine[] = [];
  pauses = 0;
  private readonly session: Session;
  private readonly keepsLocals: boolean;
  /** Where the simulator calls the peer: the stack height, the library's root and the input. */
  private entry: {
    readonly height: number;
    readonly root: string;
    readonly input: Input | undefined;
  } | null = null;
  private hasEntered = false;
  /** The latest line of each active call, with the height of its frame. */
  private open: { readonly height: number; readonly line: TracedLine }[] = [];

  constructor(session: Session, keepsLocals: boolean) {
    this.session = session;
    this.keepsLocals = keepsLocals;
  }

  /** Records a pause and returns how to continue. */
  pausedAt(frames: readonly Debugger.CallFrame[]): Resumption {
    const [frame, height] = [frames[0]!, frames.length];
    const mapped = scripts.locate(frame.location);
    // The breakpoint is in a file of sim/peer/, which locates the library's root.
    this.entry ??= {
      height,
      root: resolve(mapped!.source, '../../..'),
      input: readVariables(this.session, frame)['input'] as Input | undefined,
    };
    if (++this.pauses > MAX_PAUSES || (this.hasEntered && height <= this.entry.height))
      return 'resume';
    this.hasEntered = height > this.entry.height;
    if (scripts.isOpaque(frame.location)) return 'stepOut';
    const path = mapped === null ? '' : relative(this.entry.root, mapped.source);
    if (FOREIGN_HOSTS.test(path)) return 'stepOut';
    this.open = this.open.filter((each) => each.height <= height);
    if (mapped !== null && !SIMULATOR_FOLDERS.test(path)) this.note(frame, height, mapped.place);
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
    const values = Object.values(readVariables(this.session, frame));
    const { input } = this.entry!;
    // Compare types, because a wrapper may pass on a copy.
    const has = (like: { readonly type: string }): boolean =>
      values.some((each) => valueAt(each, ['type']) === like.type);
    if (input?.type === 'message' && has(input.message)) return 'message';
    return input !== undefined && has(input) ? 'input' : null;
  }

  private localsOf(frame: Debugger.CallFrame): TracedLine['locals'] {
    const variables = this.keepsLocals ? readVariables(this.session, frame) : {};
    return copyValue(variables, COPIED_LEVELS) as TracedLine['locals'];
  }
}

/** Copies what is not frozen, because the rest of the step may mutate it. */
function copyValue(value: unknown, levels: number): unknown {
  if (typeof value !== 'object' || value === null || levels === 0) return value;
  if (Object.isFrozen(value) || isLog(value) || ArrayBuffer.isView(value)) return value;
  if (Array.isArray(value)) return value.map((item) => copyValue(item, levels - 1));
  return Object.fromEntries(
    childrenOf(value).map(([name, item]) => [name, copyValue(item, levels - 1)]),
  );
}

/** Explains an empty trace. */
export const NO_CODE = 'no JavaScript of a peer runs in this event, or this is a lab run';

/** A line and its callers, innermost first. */
export function callStack(line: TracedLine): TracedLine[] {
  const { caller } = line.call;
  return caller === null ? [line] : [line, ...callStack(caller)];
}

/** All calls in the order in which they began. */
export function listCalls({ lines }: CodeTrace): Call[] {
  return [...new Set(lines.map(({ call }) => call))];
}

/**
 * The function that handles the input, or null if none ran. Dispatchers pass the input on, so the
 * search follows it inwards, always into the call that executes the most lines. A function that
 * returns a primitive is only a query about the input, and is skipped.
 */
export function findHandler(trace: CodeTrace): Call | null {
  const work = new Map<Call, number>();
  for (const { call } of trace.lines.flatMap(callStack)) work.set(call, (work.get(call) ?? 0) + 1);
  const busiest = listCalls(trace).sort((a, b) => work.get(b)! - work.get(a)!);
  const within = (call: Call): Call => {
    const called = busiest.filter(
      (each) =>
        each.caller?.call === call &&
        each.returned === undefined &&
        4 * work.get(each)! > work.get(call)!,
    );
    const next = called.find(({ gets }) => gets !== null);
    if (next !== undefined) return within(next);
    // A message handler receives the message. The handler of a timer or write may receive nothing.
    return call.gets === 'message' ? call : (called[0] ?? call);
  };
  return busiest[0] === undefined ? null : within(busiest[0]);
}
