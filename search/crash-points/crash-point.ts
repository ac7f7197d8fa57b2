/**
 * A crash point: a server crashes at one position of a run, and its disk keeps a given part of the unfinished writes. Random
 * crashes rarely hit most of these points, but there are few enough to try each.
 */
import type { PeerId } from '../../contract/peer.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { describeDecision } from '../../record/format/decisions.ts';
import type { Survival } from '../../sim/schedule/survival.ts';

/**
 * Where the crash falls: before a write is issued; during a write, of which the disk keeps a part or all; after the write is
 * durable, with the messages that waited for it unsent; or after these have left.
 */
export const CRASH_KINDS = ['before-write', 'in-write', 'before-send', 'after-write'] as const;

export type CrashKind = (typeof CRASH_KINDS)[number];

/** Plain data. */
export interface CrashPoint {
  /** The number of decisions carried out before the crash. */
  readonly position: number;
  readonly node: PeerId;
  readonly survival: Survival;
  readonly kind: CrashKind;
}

/** The crash itself. */
export function crashAt({ node, survival: { writes, torn } }: CrashPoint): Decision {
  return { do: 'crash', node, writes, torn };
}

/** In words: `behind decision 12, n3 crashes; 1 unfinished write reached the disk`. */
export function describeCrashPoint(point: CrashPoint): string {
  const { position } = point;
  const place = position === 0 ? 'before the first decision' : `after decision ${position}`;
  return `${place}, ${describeDecision(crashAt(point))}`;
}
