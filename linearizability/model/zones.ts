/**
 * Checks a register without a search if every write has a unique value (Gibbons and Korach, 1997).
 *
 * The write of a value and its reads form a cluster, which must take effect with no other write in
 * between. A cluster's zone runs from its first response to its last invocation, or the other way
 * round if all its operations overlap.
 */
import { textOf, type Operation } from './operation.ts';
import type { RegisterInput } from './register.ts';
import { isObject } from '../../lib/values/values.ts';

interface Cluster {
  /** When the write was invoked; Infinity if none has been seen. */
  written: number;
  firstEnd: number;
  lastBeginning: number;
  /** When the first read completed. */
  firstRead: number;
  isRead: boolean;
}

/** A time before all operations. */
const START = -1;

/**
 * Whether the operations are linearizable. Returns null unless all are reads, or writes of unique
 * values.
 */
export function checkByZones(
  operations: readonly Operation<RegisterInput>[],
  initial: unknown,
): boolean | null {
  const clusters = new Map<unknown, Cluster>();
  /** One representative of each collection, because a Map compares objects by identity. */
  const collections = new Map<string, unknown>();
  const clusterOf = (given: unknown): Cluster => {
    const value = isObject(given) ? collections.getOrInsert(textOf(given), given) : given;
    return clusters.getOrInsertComputed(value, newCluster);
  };
  Object.assign(clusterOf(initial), { written: START, firstEnd: START, lastBeginning: START });
  for (const { input, output, began, ended } of operations) {
    const isRead = input.f === 'read';
    if (!isRead && input.f !== 'write') return null;
    const value = isRead ? output : input.value;
    const cluster = clusterOf(value);
    if (isRead) {
      cluster.isRead = true;
      if (ended < cluster.firstRead) cluster.firstRead = ended;
    } else {
      if (cluster.written !== Infinity) return null;
      cluster.written = began;
    }
    if (ended < cluster.firstEnd) cluster.firstEnd = ended;
    if (began > cluster.lastBeginning) cluster.lastBeginning = began;
  }
  return fits([...clusters.values()]);
}

interface Zone {
  readonly low: number;
  readonly high: number;
  /**
   * True for a forward zone, in which the register holds the value throughout. In a backward zone,
   * the whole cluster may take effect at a single instant.
   */
  readonly isHeld: boolean;
}

function fits(clusters: readonly Cluster[]): boolean {
  const zones: Zone[] = [];
  for (const { written, firstEnd, lastBeginning, firstRead, isRead } of clusters) {
    // A read completed before the write began, or returned a value that was never written.
    if (isRead && firstRead < written) return false;
    // A write that never completed and was never read need not have taken effect.
    if (!isRead && firstEnd === Infinity) continue;
    zones.push(
      firstEnd < lastBeginning
        ? { low: firstEnd, high: lastBeginning, isHeld: true }
        : { low: lastBeginning, high: firstEnd, isHeld: false },
    );
  }
  zones.sort((a, b) => a.low - b.low);
  // The end of the latest forward zone.
  let heldTo = -Infinity;
  for (const { low, high, isHeld } of zones) {
    if (isHeld ? low < heldTo : high < heldTo) return false;
    if (isHeld) heldTo = high;
  }
  return true;
}

function newCluster(): Cluster {
  return {
    written: Infinity,
    firstEnd: Infinity,
    lastBeginning: -Infinity,
    firstRead: Infinity,
    isRead: false,
  };
}
