/**
 * Finds where a value comes from: the event that last set it, and the event that sent the message
 * which caused that. This is dataflow as in Pernosco, at the level of the protocol.
 */
import type { PeerId, PeerMessage } from '../contract/peer.ts';
import { causeOf } from '../record/causality.ts';
import type { Recording } from '../record/recording.ts';
import { countBelow } from '../lib/arrays.ts';
import { SURROUNDINGS, type Path } from '../record/paths.ts';
import { placeAt } from '../record/server.ts';
import { textOf } from '../sim/node/values.ts';

export interface ValueOrigin {
  /** The event that set the value; -1 if it has not changed since the beginning. */
  readonly event: number;
  /** The value before and after that event, as text; null if there was none. */
  readonly before: string | null;
  readonly after: string | null;
  /** The event that sent the message which arrived in `event`; -1 if none did. */
  readonly cause: number;
}

/**
 * Finds the last event before `position` that changed the value at `path` of server `node`
 * (`['commitIndex']`, `['log', '6']`; see record/paths.ts). State outside the peer (disk, timers)
 * is not recorded, so finding its last change re-executes the run, in the worst case all of it.
 */
export function originOf<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  node: PeerId,
  path: Path,
  position: number,
): ValueOrigin {
  const read = (at: number): string | null => {
    const value = placeAt(recording, node, at, path);
    return value === undefined ? null : textOf(value);
  };
  const after = read(position);
  const event = SURROUNDINGS.includes(path[0] ?? '')
    ? lastChangeAround(recording, position, read)
    : lastChangeIn(recording.historyOf(node), position, read);
  return {
    event,
    before: event < 0 ? after : read(event),
    after,
    cause: event < 0 ? -1 : causeOf(recording, event),
  };
}

/** The recording keeps every peer state, so only this server's events are examined. */
function lastChangeIn(
  history: readonly number[],
  position: number,
  read: (at: number) => string | null,
): number {
  const now = read(position);
  for (let i = countBelow(history, position) - 1; i >= 0; i--) {
    const number = history[i]!;
    if (read(number) !== now) return number;
  }
  return -1;
}

/** Searches from checkpoint to checkpoint, newest first. */
function lastChangeAround<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  position: number,
  read: (at: number) => string | null,
): number {
  let end = position;
  for (const start of recording.checkpoints.toReversed()) {
    if (start >= end) continue;
    let last = -1;
    let value = read(start);
    for (let at = start + 1; at <= end; at++) {
      const next = read(at);
      if (next !== value) last = at - 1;
      value = next;
    }
    if (last >= 0) return last;
    end = start;
  }
  return -1;
}
