/** The interface of an export format, its options, and the window of events that it covers. */
import { RaftSimError } from '../../../lib/errors.ts';
import type { Recording } from '../../recording.ts';

/** How events are placed on a time axis: evenly spaced in order, or by virtual time. */
export type ExportTime = 'logical' | 'virtual';

export interface ExportOptions {
  /** The first and last event to export, inclusive. Default: the whole run. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  /** Default: `logical`. Formats that are not `timed` ignore it. */
  readonly time?: ExportTime | undefined;
  /** The version of raft-sim, for formats that record their writer. */
  readonly version?: string | undefined;
  /** The module of the user's peer, for formats that name it. @internal */
  readonly peerFile?: string | undefined;
  /** Receives a sentence about each thing that the format has left out. @internal */
  readonly warn?: ((sentence: string) => void) | undefined;
}

/** A recording of any peer. Exports do not depend on its state and message types. */
// oxlint-disable-next-line typescript/no-explicit-any -- Recording is invariant in both types
export type AnyRecording = Recording<any, any>;

export interface ExportFormat {
  readonly name: string;
  /** One line for the help. */
  readonly description: string;
  /** The file extension, without the dot. */
  readonly extension: string;
  /** If no window is given, only this many of the last events are exported. */
  readonly mostEvents?: number | undefined;
  /** Whether `ExportOptions.time` makes a difference. */
  readonly timed?: true | undefined;
  /**
   * Returns the text of the file, ending in a newline. Throws RaftSimError E_USAGE if the window is
   * invalid.
   */
  print(recording: AnyRecording, options: ExportOptions): string;
  /** Like `print`, for a text that may be too long for one string. Each line ends in a newline. @internal */
  lines?(recording: AnyRecording, options: ExportOptions): Iterable<string>;
}

/** Events `from .. end - 1`. */
export interface ExportWindow {
  readonly from: number;
  readonly end: number;
}

/**
 * Returns the window that `options` specify, clamped to the end of the run, or by default the last
 * `most` events. Throws RaftSimError E_USAGE if it ends before it begins or begins after the last
 * event.
 */
export function windowOf(
  { length }: Pick<AnyRecording, 'length'>,
  { from, to }: ExportOptions,
  most = Infinity,
): ExportWindow {
  const first = from ?? (to === undefined ? Math.max(0, length - most) : 0);
  const end = Math.min(length, to === undefined ? length : to + 1);
  if (to !== undefined && to < first) {
    throw new RaftSimError('E_USAGE', {
      source: '--from, --to',
      found: `${first} and ${to}`,
      expected: 'a range that does not end before it begins',
    });
  }
  if (first > 0 && first >= length) {
    throw new RaftSimError('E_USAGE', {
      source: '--from',
      found: String(first),
      expected: `an event of the run, which has events 0 to ${length - 1}`,
    });
  }
  return { from: first, end };
}
