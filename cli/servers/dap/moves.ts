/** What the step buttons of an editor do: between events in the schedule, between lines within an event. */
import { NONE, type PeerId } from '../../../contract/peer.ts';
import type { Direction } from '../../../debugger/session.ts';
import { countBelow } from '../../../lib/ascending.ts';
import { decidedIn } from '../../../record/cause/references.ts';
import { handlerOf, stackOf, traceCode, type Line } from '../code/trace.ts';
import type { Debuggee } from './debuggee.ts';

/** To the next or previous event of server `node`, or of any for NONE. In code: over a line and what it calls. */
export function stepOver(debuggee: Debuggee, node: PeerId, direction: Direction): void {
  const { session, code } = debuggee;
  if (code !== null) return inCode(debuggee, direction, stackOf(code.lines[code.at]!));
  if (node === NONE) return void session.step(direction);
  const history = session.recording.historyOf(node);
  const place =
    direction === 1
      ? countBelow(history, session.position + 1)
      : countBelow(history, session.position) - 1;
  session.seek(history[place] ?? direction * Infinity);
}

/** Into the handler of the next event; in code, into a call. Returns false if there is no code, and steps over then. */
export function stepIn(debuggee: Debuggee, node: PeerId): boolean {
  const { session, code } = debuggee;
  if (code !== null) {
    inCode(debuggee, 1, null);
    return true;
  }
  if (node !== NONE && node !== session.next?.node) stepOver(debuggee, node, 1);
  const trace = traceCode(session.recording, session.position, { locals: true });
  const handler = handlerOf(trace);
  if (handler === null) stepOver(debuggee, node, 1);
  else
    debuggee.code = {
      lines: trace.lines,
      at: trace.lines.findIndex(({ call }) => call === handler),
    };
  return handler !== null;
}

/** To where the first message of the next event arrives, if one does. In code: to the caller. */
export function stepOut(debuggee: Debuggee, node: PeerId): void {
  const { session, code } = debuggee;
  if (code !== null) return inCode(debuggee, 1, stackOf(code.lines[code.at]!).slice(1));
  const { recording, position, next } = session;
  const bodies =
    next?.effects.flatMap((effect) => (effect.type === 'send' ? effect.message : [])) ?? [];
  const arrivals = recording.messages
    .filter(
      (each) =>
        each.sentIn === position ||
        (bodies.includes(each.message) && decidedIn(recording, each) === position),
    )
    .flatMap((each) => each.arrivals);
  if (arrivals.length === 0) stepOver(debuggee, node, 1);
  else session.seek(Math.min(...arrivals));
}

/** To the nearest line in one of the calls of `stack`, or in any for null. Past either end is the schedule. */
function inCode(debuggee: Debuggee, direction: Direction, stack: readonly Line[] | null): void {
  const { lines, at: from } = debuggee.code!;
  // A step may consist of several calls from outside, as when a hosted class awaits.
  const isStop = ({ call }: Line): boolean =>
    stack === null ||
    stack.some((each) => each.call === call) ||
    (stack.length > 0 && call.caller === null);
  let at = from + direction;
  while (lines[at] !== undefined && !isStop(lines[at]!)) at += direction;
  debuggee.code = lines[at] === undefined ? null : { lines, at };
  if (at === lines.length) debuggee.session.step(1);
}
