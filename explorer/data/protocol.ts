/**
 * The protocol between the page and its engine, a worker with the simulator and the peer's code.
 */
import type { WhatIf } from '../../debugger/branch.ts';
import type { Pending } from '../../debugger/pending.ts';
import type { Alignment } from '../../record/align.ts';
import type { ScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { RunData } from './run-data.ts';

/**
 * A departure from a run at a position: either another pending event, given by its index, or an
 * injected action.
 */
export type Departure = { readonly position: number } & (
  | { readonly pick: number }
  | { readonly turn: WhatIf }
);

/** What can be done at a position. */
export interface Choices {
  readonly pending: readonly Pick<Pending, 'text' | 'message' | 'happensIn'>[];
  readonly canReconfigure: boolean;
}

/** A branch that has been run and checked. */
export interface Branched {
  /** The number of the branch. The original run is 0. */
  readonly line: number;
  /** A description such as `m7 is dropped`. */
  readonly text: string;
  /** The output of `packRun`. */
  readonly bytes: Uint8Array;
  /** The position at which to show it. */
  readonly position: number;
  /** How many later decisions of its parent were no longer possible. */
  readonly skipped: number;
  /** The parent's events (`a`) aligned with the branch's (`b`). */
  readonly alignment: Alignment;
}

export interface EngineApi {
  /** Replays the page's run. */
  replay(): { readonly hash: string; readonly property: string | null };
  choices(line: number, position: number): Choices;
  branch(line: number, departure: Departure): Branched;
  /** A branch as a schedule file. */
  save(line: number): { readonly name: string; readonly text: string };
}

export interface EngineRequest {
  readonly method: keyof EngineApi;
  readonly args: readonly unknown[];
}

/**
 * Requests are answered in order. An initial unsolicited response signals that the engine is up.
 */
export type EngineResponse =
  | { readonly value: unknown }
  /** This request failed, but later ones may succeed. */
  | { readonly refused: string }
  /** The code cannot run in a browser. Ignore all later responses. */
  | { readonly fatal: string };

/** The name of a branch's schedule file; `{hash}` stands for its hash. */
export const BRANCH_FILE = 'branch-{hash}.json';

/** The data that a page's engine starts with. */
export interface EngineInput extends Omit<ScheduleFile, 'expect'> {
  /** Command lines that open the schedule file of a branch. */
  readonly commands: RunData['commands'];
}

/** Rendering takes about 5 kB of memory per event, so longer runs would exhaust the heap. */
export const MAX_PAGE_EVENTS = 1_000_000;
