/**
 * Finds the events that execute a line of the user's source, for breakpoints in an editor.
 *
 * The run is repeated once with V8 breakpoints on the line. Their condition records the current
 * event and returns false, which is much cheaper than a pause. With the events known, a debugger
 * can move to them in either direction and trace only the one that it stops in.
 */
import type { Debugger } from 'node:inspector';
import { isDeepStrictEqual } from 'node:util';
import type { Recording } from '../../../record/recording.ts';
import { simulate } from '../../../sim/simulate.ts';
import {
  inspectorSession,
  onPause,
  request,
  scripts,
} from '../../../project/source/own-inspector.ts';
import { canonicalPath, type Place } from '../../../project/source/scripts.ts';

/** A source line that has code, with the arguments of `Debugger.setBreakpointByUrl` for it. */
export interface SourceLine extends Place {
  readonly locations: readonly {
    readonly url: string;
    readonly lineNumber: number;
    readonly columnNumber: number | undefined;
  }[];
}

/**
 * The first line with code at or after the 1-based `line` of a file. Null if there is none, or if
 * no loaded script contains the file.
 */
export function findSourceLine(path: string, line: number): SourceLine | null {
  const file = canonicalPath(path);
  if (file === null) return null;
  // Connecting is what reports the loaded scripts.
  inspectorSession();
  const candidates = scripts.containing(file).flatMap(({ scriptId, name: url }) =>
    breakableLocations(scriptId).flatMap((location) => {
      const { lineNumber, columnNumber } = location;
      const place = scripts.locate(location)?.place;
      if (place?.file !== file || place.line < line) return [];
      return { line: place.line, location: { url, lineNumber, columnNumber } };
    }),
  );
  if (candidates.length === 0) return null;
  const first = candidates.reduce((least, each) => Math.min(least, each.line), Infinity);
  const locations = candidates.filter((each) => each.line === first).map((each) => each.location);
  return { file, line: first, locations };
}

const breakable = new Map<string, readonly Debugger.Location[]>();

function breakableLocations(scriptId: string): readonly Debugger.Location[] {
  const known = breakable.get(scriptId);
  if (known !== undefined) return known;
  const all: Debugger.Location[] = [];
  // V8 returns at most 1,000 locations for one request.
  for (let start = { scriptId, lineNumber: 0, columnNumber: 0 }; ;) {
    const { locations } = request(inspectorSession(), 'Debugger.getPossibleBreakpoints', {
      start,
    }) as Debugger.GetPossibleBreakpointsReturnType;
    const last = locations.at(-1);
    // V8 clamps a start beyond the end of the script, and so repeats the last location.
    if (last === undefined || isDeepStrictEqual(last, all.at(-1))) break;
    all.push(...locations);
    start = { scriptId, lineNumber: last.lineNumber, columnNumber: (last.columnNumber ?? 0) + 1 };
  }
  breakable.set(scriptId, all);
  return all;
}

const HOOK = '__raftSimLineHit';
/** A hosted peer runs in a realm without the hook. There the condition is true, and V8 pauses. */
const CONDITION = `typeof ${HOOK} !== 'function' || ${HOOK}()`;

const scans = new WeakMap<Recording, Map<string, ReadonlySet<number>>>();

/** The numbers of the events that execute a line. The first call for a line repeats the run. */
export function eventsExecuting(recording: Recording, line: SourceLine): ReadonlySet<number> {
  const byLine = scans.get(recording) ?? new Map<string, ReadonlySet<number>>();
  scans.set(recording, byLine);
  const key = `${line.file}:${line.line}`;
  if (!byLine.has(key)) byLine.set(key, scan(recording, line));
  return byLine.get(key)!;
}

function scan({ peer, schedule, length }: Recording, { locations }: SourceLine): Set<number> {
  // This is a new simulation, because rewinding the recording's own would make a mutable peer
  // repeat earlier steps. It also starts the servers, which belongs to no event.
  const simulation = simulate({ peer, ...schedule, strict: true });
  const events = new Set<number>();
  let event = 0;
  const hit = (): false => {
    events.add(event);
    return false;
  };
  const session = inspectorSession();
  const breakpoints: unknown[] = [];
  Reflect.set(globalThis, HOOK, hit);
  const stopListening = onPause(() => {
    hit();
    return 'resume';
  });
  try {
    for (const location of locations) {
      const params = { ...location, condition: CONDITION };
      const set = request(session, 'Debugger.setBreakpointByUrl', params);
      breakpoints.push((set as Debugger.SetBreakpointByUrlReturnType).breakpointId);
    }
    for (; event < length; event++) simulation.runTo(event + 1);
  } finally {
    for (const breakpointId of breakpoints) {
      request(session, 'Debugger.removeBreakpoint', { breakpointId });
    }
    stopListening();
    Reflect.deleteProperty(globalThis, HOOK);
  }
  return events;
}
