/** What a trace through a peer's code says about its functions. */
import type { Call, CodeTrace, Line } from './trace.ts';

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
