/** The faults and downtimes of a run, as intervals of events. */
import type { PeerId } from '../contract/peer.ts';
import type { Fault } from '../sim/schedule/fault.ts';
import type { Recording } from './recording.ts';
import { serverIds } from '../sim/schedule/bootstrap.ts';

/** The interval of a fault, or of a server's downtime. */
export interface Stretch {
  /** The events in which it began and ended. `to` is the length of the run if it never ended. */
  readonly from: number;
  readonly to: number;
  /** The affected server, or NONE for the network or several servers. */
  readonly node: PeerId;
  /** Null for a downtime. */
  readonly fault: Fault | null;
}

/**
 * Returns the faults that took effect, whether scheduled or caused by an adversary, ordered by
 * their start.
 */
export function faultsOf({ events, length }: Recording): Stretch[] {
  const stretches: Stretch[] = [];
  const open = new Map<Fault, Stretch>();
  for (const { number, notes, node } of events) {
    for (const note of notes) {
      if (note.kind === 'fault-begins') {
        const { fault } = note;
        const begun = { from: number, to: number, node, fault };
        if (fault.forUs > 0) open.set(fault, begun);
        else stretches.push(begun);
      } else if (note.kind === 'fault-ends') {
        const begun = open.get(note.fault);
        if (begun !== undefined) stretches.push({ ...begun, to: number });
        open.delete(note.fault);
      }
    }
  }
  for (const begun of open.values()) stretches.push({ ...begun, to: length });
  return stretches.sort((a, b) => a.from - b.from || a.to - b.to);
}

/** Returns the intervals in which servers were down. */
export function downtimesOf(recording: Recording): Stretch[] {
  const stretches = serverIds(recording.size).flatMap((node) => {
    const { numbers, states } = recording.touchesOf(node);
    const points = states.map(
      ({ up }, i) => [Math.max(0, numbers[i]!), up ? null : 'down'] as const,
    );
    return spansOf(points, recording.length).map(({ from, to }) => ({
      from,
      to,
      node,
      fault: null,
    }));
  });
  return stretches.sort((a, b) => a.from - b.from || a.node - b.node);
}

/** Returns the intervals in which a value stays the same, unless it is null. The last one lasts until `end`. */
export function spansOf<T>(
  points: readonly (readonly [at: number, value: T | null])[],
  end: number,
): { readonly from: number; readonly to: number; readonly value: T }[] {
  const changes = points.filter(([, value], i) => value !== points[i - 1]?.[1]);
  return changes.flatMap(([from, value], i) =>
    value === null ? [] : { from, to: changes[i + 1]?.[0] ?? end, value },
  );
}
