/** Former exports and result fields of `raft-sim/debugger`. */
import { textDiff, type TextDifference } from '../record/diff.ts';
import { allExports, type ExportFormat } from '../record/exports/index.ts';
import {
  downtimesOf as downtimes,
  faultsOf as faults,
  type Stretch,
} from '../record/fault-intervals.ts';
import { valueAt as valueAtPath } from '../record/paths.ts';
import type { Server } from '../record/server.ts';
import { describeStretch } from '../record/format/notes.ts';
import type { Recording } from '../record/recording.ts';
import type { PeerMessage } from '../contract/index.ts';
import { argumentsOf } from '../lib/arguments.ts';

/** @deprecated Use `Stretch`. */
export interface FaultStretch extends Omit<Stretch, 'fault'> {
  /** @deprecated Use `describeFault` with `Stretch.fault`. */
  readonly text: string;
}
/** @deprecated Use `Server`. */
export type ServerDocument = Server;
/** @deprecated Use `Difference`. */
export type Change = TextDifference;

/** @deprecated Use `allExports()`, which includes formats that are registered later. */
export const EXPORTS: readonly ExportFormat[] = allExports();

/** @deprecated Use `diff`, and `textOf` for the values. */
export function changesBetween(before: unknown, after: unknown, path = ''): Change[] {
  return textDiff(before, after).map((change) => ({
    path: [path, change.path].filter((segment) => segment !== '').join('.'),
    before: change.before,
    after: change.after,
  }));
}

/** @deprecated Use `placeAt` to read a path of a server. */
export function valueAt(value: unknown, path: readonly string[]): unknown {
  argumentsOf('valueAt').list('path', path);
  return valueAtPath(value, path);
}

/** The faults of a run as ranges of event numbers, ordered by their start. */
export function faultsOf<S, M extends PeerMessage>(
  recording: Recording<S, M>,
): (Stretch & FaultStretch)[] {
  argumentsOf('faultsOf').recording('recording', recording);
  return faults(recording).map(withText);
}

/** The ranges of event numbers in which a server was down, ordered by their start. */
export function downtimesOf<S, M extends PeerMessage>(
  recording: Recording<S, M>,
): (Stretch & FaultStretch)[] {
  argumentsOf('downtimesOf').recording('recording', recording);
  return downtimes(recording).map(withText);
}

function withText(stretch: Stretch): Stretch & FaultStretch {
  return { ...stretch, text: describeStretch(stretch) };
}
