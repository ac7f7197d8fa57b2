/** Marks the values that an adapter hides, and for which the simulator has only an inference. */
import type { LogView } from '../../contract/peer.ts';
import { leaf, type Shape } from '../../lib/values/display/shape.ts';
import { textOf } from '../../sim/node/values.ts';

export function inferred(value: unknown): Shape {
  return leaf(`<unknown, inferred ${textOf(value)}>`);
}

const inferredLogs = new WeakSet<object>();

/** Returns a log that displays mark as inferred, and whose entries they can still list. */
export function inferredLog(log: LogView): LogView {
  const { snapshotIndex, snapshotTerm, lastIndex, lastTerm } = log;
  const marked: LogView = {
    snapshotIndex,
    snapshotTerm,
    lastIndex,
    lastTerm,
    entryAt: (index) => log.entryAt(index),
  };
  inferredLogs.add(marked);
  return marked;
}

export function isInferredLog(value: unknown): boolean {
  return inferredLogs.has(value as object);
}
