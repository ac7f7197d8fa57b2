/** The data precomputed per run so that any viewport draws quickly, and the diagram's geometry. */
import type { RunData, StretchData } from '../../data/run-data.ts';
import { assignHues } from '../model/colours.ts';
import { Flights } from '../model/flights.ts';
import { Lanes } from '../model/lanes.ts';
import { Rows, findFolds, MIN_TEXT_PITCH } from '../model/rows.ts';
import { between } from '../model/search.ts';
import { findLandmarks, conflictPins } from '../model/summary.ts';

export interface Scene {
  readonly run: RunData;
  readonly rows: Rows;
  readonly lanes: Lanes;
  readonly flights: Flights;
  readonly pins: ReadonlyMap<number, string>;
  readonly landmarks: readonly number[];
  readonly hueOf: (term: number) => number;
  /** The network faults. Concurrent faults have different slots. */
  readonly faults: readonly PlacedFault[];
}

interface PlacedFault {
  readonly stretch: StretchData;
  /** 0, 1, ... from the left. */
  readonly slot: number;
}

/** The visible part of the rows, in pixels. */
export interface Viewport {
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/** What is highlighted. */
export interface Emphasis {
  /** The selected event, or -1. */
  readonly event: number;
  /** The followed message, or -1. */
  readonly message: number;
  /** The selected server, or 0. */
  readonly server: number;
  /** Whether the causal past and future of the event are highlighted. */
  readonly causes: boolean;
}

export function buildScene(run: RunData): Scene {
  const { times, joined } = run;
  const lanes = new Lanes(run);
  return {
    run,
    rows: new Rows(
      run.length,
      findFolds(times).filter(({ before }) => before > run.timedFrom),
      joined,
    ),
    lanes,
    pins: conflictPins(run),
    landmarks: findLandmarks(run, lanes),
    hueOf: assignHues(run, lanes),
    flights: new Flights(run.messages),
    faults: placeFaults(run.stretches),
  };
}

/** Assigns each network fault the leftmost slot that is free for its duration. */
function placeFaults(stretches: readonly StretchData[]): PlacedFault[] {
  const ends: number[] = [];
  const placed: PlacedFault[] = [];
  const lasting = stretches.filter(
    ({ kind, node, from, to }) => kind === 'fault' && node === 0 && to > from,
  );
  for (const stretch of lasting.sort((a, b) => a.from - b.from)) {
    let slot = ends.findIndex((end) => end <= stretch.from);
    if (slot < 0) slot = ends.length;
    ends[slot] = stretch.to;
    placed.push({ stretch, slot });
  }
  return placed;
}

/** Returns the width reserved on the left for times and network faults. */
export function gutterWidth(width: number): number {
  return hasRuler(width) ? 76 : 22;
}

/** A narrow diagram omits the times, to leave space for the lanes. */
export function hasRuler(width: number): boolean {
  return width >= 480;
}

const RIGHT = 8;

/** Returns the x of the centre of a server's lane. */
export function laneX(servers: number, width: number, server: number): number {
  return gutterWidth(width) + (server - 0.5) * laneSpacing(servers, width);
}

export function laneSpacing(servers: number, width: number): number {
  return (width - gutterWidth(width) - RIGHT) / servers;
}

/** Returns the first and last event that are at least partly in the viewport. */
export function eventsWithin(rows: Rows, { top, height }: Viewport): [first: number, last: number] {
  return [rows.eventAt(top), rows.eventAt(top + height)];
}

/** Returns the events that have a row in the viewport, in ascending order. */
export function eventsIn({ rows }: Scene, window: Viewport): number[] {
  const [first, last] = eventsWithin(rows, window);
  if (rows.only !== null) return between(rows.only, first, last);
  return Array.from({ length: Math.min(rows.length, last - first + 1) }, (_, i) => first + i);
}

/** The height of one line of text, in pixels. */
export const LINE = 18;

/**
 * Returns the events that get text, in ascending order: all of them or, if the rows are too low,
 * `selected` and the landmarks that fit. The list and the diagram both use this, so that their rows
 * stay aligned.
 */
export function labelledEvents(scene: Scene, window: Viewport, selected: number): number[] {
  const { rows, pins, landmarks } = scene;
  if (rows.pitch >= MIN_TEXT_PITCH) return eventsIn(scene, window);
  const [first, last] = eventsWithin(rows, window);
  const placed = new Map<number, number>();
  for (const event of [selected, ...pins.keys(), ...between(rows.only ?? landmarks, first, last)]) {
    if (event < first || event > last || !rows.has(event)) continue;
    const y = rows.yOf(event);
    if ([...placed.values()].every((other) => Math.abs(other - y) >= LINE)) placed.set(event, y);
  }
  return [...placed.keys()].sort((a, b) => a - b);
}
