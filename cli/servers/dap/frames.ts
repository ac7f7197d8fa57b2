/**
 * Threads, stacks and sources. A stack shows history: below the next event are the earlier events,
 * each with the state at its time.
 */
import { basename } from 'node:path';
import type { DebugProtocol as Dap } from '@vscode/debugprotocol';
import { NONE, type PeerId } from '../../../contract/peer.ts';
import { describeVerdict } from '../../../record/format/verdict.ts';
import { rejectArgument } from '../../../debugger/stepper/command.ts';
import { eventLine } from '../../../debugger/stepper/event-line.ts';
import { countBelow } from '../../../lib/arrays.ts';
import { printable } from '../../../lib/errors.ts';
import type { Recording } from '../../../record/recording.ts';
import { describeEvent } from '../../../record/format/events.ts';
import { findHandler, callStack, traceCode, type Call } from '../../../project/source/trace.ts';
import type { Place } from '../../../project/source/scripts.ts';
import { SCHEDULE_THREAD, type Debuggee, type Frame } from './debuggee.ts';

export function listThreads({ session: { recording, position } }: Debuggee): Dap.Thread[] {
  const servers = Array.from({ length: recording.size }, (_, i) => {
    const view = recording.viewAt(i + 1, position);
    const status = view === null ? 'down' : `${view.role} t${view.term} c${view.commitIndex}`;
    return { id: SCHEDULE_THREAD + i + 1, name: `n${i + 1} ${status}` };
  });
  return [{ id: SCHEDULE_THREAD, name: 'schedule' }, ...servers];
}

/** `#184 n4 receives RequestVote t3 last 4/1 from n1`. */
export function eventTitle({ events }: Recording, position: number): string {
  const event = events[position];
  return event === undefined
    ? 'the end of the run'
    : printable(`#${position} ${describeEvent(event)}`);
}

export function buildStackTrace(
  debuggee: Debuggee,
  args: Dap.StackTraceArguments,
): Dap.StackTraceResponse['body'] {
  const { threadId, startFrame = 0, levels = 0 } = args;
  const { recording, position } = debuggee.session;
  const node = debuggee.serverOf(threadId);
  const top = topFrames(debuggee, node);
  const history = node === NONE ? null : recording.historyOf(node);
  const past = history === null ? position : countBelow(history, position);
  const totalFrames = top.length + past;
  const count = Math.min(levels || Infinity, totalFrames - startFrame);
  const stackFrames = Array.from({ length: count }, (_, i) => {
    const back = totalFrames - 1 - startFrame - i;
    return top[startFrame + i] ?? eventFrame(debuggee, { position: history?.[back] ?? back, node });
  });
  return { stackFrames, totalFrames };
}

/**
 * The frame of the next event. Inside its code, the calls are above it. Otherwise a server's thread
 * shows the event's handler below it.
 */
function topFrames(debuggee: Debuggee, node: PeerId): Dap.StackFrame[] {
  const { code, session } = debuggee;
  const frame = { position: session.position, node };
  const now = eventFrame(debuggee, frame);
  if (node !== NONE && node !== session.next?.node) return [now];
  if (code !== null) {
    const calls = callStack(code.lines[code.at]!);
    return [
      ...calls.map((line) => codeFrame(debuggee, { ...frame, line }, line.call.name, line)),
      now,
    ];
  }
  const handler = node === NONE ? null : handlerOfNext(debuggee);
  return handler === null
    ? [now]
    : [now, codeFrame(debuggee, frame, `handled by ${handler.name}`, handler)];
}

function handlerOfNext({ session: { recording, next }, handlers }: Debuggee): Call | null {
  const { name, node, number, arrived, what, discarded } = next!;
  if (discarded !== null) return null;
  const about = arrived?.kind ?? (name === 'timer' || name === 'ask' ? what : '');
  const key = `${name} ${about} ${recording.viewAt(node, number)?.role}`;
  return handlers.getOrInsertComputed(key, () => findHandler(traceCode(recording, number)));
}

function eventFrame(
  { frames, session, source, conventions }: Debuggee,
  frame: Frame,
): Dap.StackFrame {
  const name = eventTitle(session.recording, frame.position);
  const { firstLine, firstColumn: column } = conventions;
  return { id: frames.create(frame), name, source, line: frame.position + firstLine, column };
}

function codeFrame(
  { frames, conventions }: Debuggee,
  frame: Frame,
  name: string,
  { file, line }: Place,
): Dap.StackFrame {
  const { firstLine, firstColumn: column, fromPath } = conventions;
  const source = { name: basename(file), path: fromPath(file) };
  return { id: frames.create(frame), name, source, line: line - 1 + firstLine, column };
}

/** The text of {@link Debuggee.source}. */
export function scheduleText({ session }: Debuggee, sourceReference: number): string {
  const { recording } =
    session.lines[sourceReference - 1] ??
    rejectArgument('source', String(sourceReference), 'a schedule');
  const { violation, result, events } = recording;
  const end =
    violation === null
      ? `verdict ${describeVerdict(result)}`
      : `VIOLATION of ${violation.property}: ${violation.message}`;
  return [...events.map(({ number }) => eventLine(recording, number)), end]
    .map((line) => printable(line))
    .join('\n');
}
