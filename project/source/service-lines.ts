/** Finds the line of the user's state machine that has produced an answer, a state or a snapshot. */
import type { SourceLocation, SourceNote } from '../../contract/index.ts';
import { isDebugged } from '../../lib/debugging.ts';
import type { ServiceCall } from '../../record/source.ts';
import { safeStringify } from '../../sim/node/commands.ts';
import { silently } from '../../sim/peer/printing.ts';
import { inspectorSession, readValues } from './own-inspector.ts';
import type { SourceText } from './source-text.ts';
import { callStack, Tracer, type TracedLine } from './trace.ts';

const MAX_PAUSES = 800;

/** A value that a function has returned, and the `return` that first did so. */
export interface Returned {
  readonly origin: TracedLine;
  readonly value: unknown;
}

/** A call from the Raft of a class into its state machine. */
export interface MachineCall {
  /** The index that it has reported as applied, if any. */
  readonly index: unknown;
  /** The line that stands for the whole call, with its callers. */
  readonly stack: readonly SourceLocation[];
  readonly returns: readonly {
    readonly value: unknown;
    readonly stack: readonly SourceLocation[];
  }[];
}

/** Steps through a call of a replica. Returns the line that has made its result, with its callers. */
function traceReplica(repeat: () => unknown, text: SourceText): SourceLocation[] {
  // The user's debugger would stop at every pause.
  if (isDebugged()) return [];
  const session = inspectorSession();
  let last: Returned | undefined;
  const tracer = new Tracer(session, {
    maxPauses: MAX_PAUSES,
    watch({ frame, line }) {
      if (line === null || frame.returnValue === undefined) return;
      const [value] = readValues(session, [frame.returnValue]);
      if (last === undefined || !passesOn(line, value, last)) last = { origin: line, value };
    },
  });
  silently(() =>
    tracer.during(() => {
      // oxlint-disable-next-line no-debugger -- the trace starts at this pause
      debugger;
      return repeat();
    }),
  );
  const line = tracer.isCut ? tracer.lines[0] : last?.origin;
  if (line === undefined) return [];
  return callStack(line).map((each) => ({
    file: each.file,
    line: each.line,
    function: text.functionAt(each)?.name ?? each.call.name,
  }));
}

function answerOf(result: unknown): unknown {
  return Array.isArray(result) && result.length === 2 ? result[1] : result;
}

/** Whether a line returns what a function below it has returned, or the answer of that pair. */
function passesOn(line: TracedLine, value: unknown, inner: Returned): boolean {
  const isBelow = callStack(inner.origin).some(({ call }) => call === line.call);
  return (
    isBelow &&
    (value === inner.value ||
      (Array.isArray(inner.value) && answerOf(value) === answerOf(inner.value)))
  );
}

/** Groups the lines of a step by the call with which they were reached from a line of the Raft. */
export function groupByMachineCall(
  lines: readonly TracedLine[],
  isRaft: (file: string) => boolean,
): TracedLine[][] {
  const groups = new Map<unknown, TracedLine[]>();
  for (const line of lines) {
    const stack = callStack(line);
    const call = stack[stack.findIndex(({ file }) => isRaft(file)) - 1]?.call;
    if (call === undefined) continue;
    if (!groups.has(call)) groups.set(call, []);
    groups.get(call)!.push(line);
  }
  return [...groups.values()];
}

/** The part of a step's notes that is read here. */
interface Note extends SourceNote {
  readonly request?: string;
  readonly machineCalls?: readonly MachineCall[];
}

/** Returns the line of a call, with its callers, or none if it is unknown. `notes` are those of its event. */
export function serviceLineOf(
  wanted: ServiceCall,
  notes: readonly Note[],
  text: SourceText,
): readonly SourceLocation[] {
  if (wanted.repeat !== undefined) return traceReplica(wanted.repeat, text);
  const traced = notes.filter(({ machineCalls }) => machineCalls !== undefined);
  if (traced.length === 0) return [];
  const calls = traced.flatMap(({ machineCalls }) => machineCalls!);
  const chosen = chooseLine(calls, wanted);
  if (chosen !== undefined || wanted.request === undefined) return chosen ?? [];
  // A state machine may store its answer without returning it, and a read needs no call from the Raft.
  return calls[0]?.stack ?? notes.find(({ request }) => request === wanted.request)?.stack ?? [];
}

function chooseLine(
  calls: readonly MachineCall[],
  wanted: ServiceCall,
): readonly SourceLocation[] | undefined {
  if (wanted.at !== undefined) return calls.at(wanted.at)?.stack;
  if (wanted.index !== undefined) return calls.find(({ index }) => index === wanted.index)?.stack;
  const answer = safeStringify(wanted.output);
  const holds = ({ value }: { readonly value: unknown }): boolean =>
    [value, ...(Array.isArray(value) ? (value as unknown[]) : [])].some(
      (each) => safeStringify(each) === answer,
    );
  return calls.flatMap(({ returns }) => returns).findLast(holds)?.stack;
}
