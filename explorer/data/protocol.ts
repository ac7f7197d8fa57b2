/** What the page and its engine say to each other. The engine is the simulator with the peer's code, in a worker. */
import type { WhatIf } from '../../debugger/branch.ts';
import type { Pending } from '../../debugger/pending.ts';
import type { Alignment } from '../../record/compare/align.ts';

/** One departure from a run: at a position, another pending event (by its place in the list) or any other turn. */
export type Departure = { readonly position: number } & (
  | { readonly pick: number }
  | { readonly turn: WhatIf }
);

/** What can be done at a position. */
export interface Choices {
  readonly pending: readonly Pick<Pending, 'text' | 'message' | 'happensIn'>[];
  readonly canReconfigure: boolean;
}

/** A branch that has been run and judged. */
export interface Branched {
  /** Its number; the run itself has 0. */
  readonly line: number;
  /** `m7 is dropped`. */
  readonly text: string;
  /** What `packRun` made of it. */
  readonly bytes: Uint8Array;
  /** The position at which to show it. */
  readonly position: number;
  /** How many later decisions of its parent were no longer possible. */
  readonly skipped: number;
  /** The parent's events (`a`) beside its own (`b`). */
  readonly alignment: Alignment;
}

export interface EngineApi {
  /** Executes the page's run again. */
  replay(): { readonly hash: string; readonly property: string | null };
  choices(line: number, position: number): Choices;
  branch(line: number, departure: Departure): Branched;
  /** A branch as a schedule file. */
  save(line: number): { readonly name: string; readonly text: string };
}

export interface Question {
  readonly method: keyof EngineApi;
  readonly args: readonly unknown[];
}

/** Questions are answered in order. The first answer comes unasked, and says that the engine has started. */
export type Answer =
  | { readonly value: unknown }
  /** This question has no answer; others may. */
  | { readonly refused: string }
  /** The code cannot run here, and nothing more that it says counts. */
  | { readonly fatal: string };

/** The name of a branch's schedule file; `{hash}` stands for its hash. */
export const BRANCH_FILE = 'branch-{hash}.json';
