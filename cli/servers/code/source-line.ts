/**
 * Finds the events that execute a line of the user's source, for breakpoints in an editor.
 *
 * The run is repeated once with V8 breakpoints on the line. Their condition records the current
 * event and returns false, which is much cheaper than a pause. With the events known, a debugger
 * can move to them in either direction and trace only the one that it stops in.
 */
import type { Debugger } from 'node:inspector';
import { isDeepStrictEqual } from 'node:util';
import { held, HELD_GLOBAL } from '../../../lib/held.ts';
import type { Recording } from '../../../record/recording.ts';
import type { Simulation } from '../../../sim/engine/simulation.ts';
import { simulate } from '../../../sim/simulate.ts';
import { inspectorSession, request, scripts } from '../../../project/source/own-inspector.ts';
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
    breakable.getOrInsertComputed(scriptId, breakableLocations).flatMap((location) => {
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

const breakable = new Map<string, readonly Debugger.BreakLocation[]>();

/** The locations of a script at which V8 can pause. */
function breakableLocations(scriptId: string): readonly Debugger.BreakLocation[] {
  const all: Debugger.BreakLocation[] = [];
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
  return all;
}

/** It is false, so V8 does not pause. Each realm has this global too. */
const CONDITION = `${HELD_GLOBAL}.values[0]()`;

/** The events that one call of {@link scanFurther} executes. */
const SLICE = 500;

interface Scan {
  /** A new simulation, because rewinding the recording's would make a mutable peer repeat steps. */
  readonly simulation: Simulation;
  readonly events: Set<number>;
  /** The first event that has not been executed. */
  next: number;
}

const scans = new WeakMap<Recording, Map<string, Scan>>();

function scanOf(recording: Recording, { file, line }: SourceLine): Scan {
  return scans.getOrInsert(recording, new Map()).getOrInsertComputed(`${file}:${line}`, () => {
    const simulation = simulate({ peer: recording.peer, ...recording.schedule, strict: true });
    return { simulation, events: new Set(), next: 0 };
  });
}

/** Whether event `number` executes a line. The run is repeated up to there, once for each line. */
export function executes(recording: Recording, line: SourceLine, number: number): boolean {
  while (scanFurther(recording, line, number) !== null);
  return scanOf(recording, line).events.has(number);
}

/**
 * Does a part of the work of {@link executes}, so that the caller can stay responsive. Returns the
 * event that it has reached, or null if nothing was left to do.
 */
export function scanFurther(recording: Recording, line: SourceLine, number: number): number | null {
  const scan = scanOf(recording, line);
  if (scan.next > number || scan.next >= recording.length) return null;
  const end = Math.min(scan.next + SLICE, recording.length);
  const session = inspectorSession();
  const breakpoints: unknown[] = [];
  held.values = [() => void scan.events.add(scan.next)];
  try {
    for (const location of line.locations) {
      const params = { ...location, condition: CONDITION };
      const set = request(session, 'Debugger.setBreakpointByUrl', params);
      breakpoints.push((set as Debugger.SetBreakpointByUrlReturnType).breakpointId);
    }
    for (; scan.next < end; scan.next++) scan.simulation.runTo(scan.next + 1);
  } finally {
    for (const breakpointId of breakpoints) {
      request(session, 'Debugger.removeBreakpoint', { breakpointId });
    }
    held.values = [];
  }
  return end;
}
