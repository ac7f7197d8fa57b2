/** Interprets the fields of a server as its vote and its log. */
import { NONE, type LogEntry, type LogView, type PeerId } from '../../contract/index.ts';
import { sameEntry } from '../../sim/node/commands.ts';
import { shownTerm, withShownTerm } from '../../sim/node/shown-term.ts';
import type { LabCommand } from '../api/api.ts';
import type { Layout, Reading } from '../api/guest.ts';
import type { LogEnd } from './messages.ts';

export const NO_LAYOUT: Layout = {
  vote: '',
  log: '',
  offset: '',
  term: '',
  command: '',
  index: '',
  shift: 0,
};

/** Returns the value at a path of field names, or null. */
export function valueAt(root: unknown, path: string): unknown {
  let value = root;
  for (const name of path.split('.')) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return null;
    value = Reflect.get(value, name);
  }
  return value ?? null;
}

/** Converts the course's numbering, in which no vote is usually -1. */
export function voteIn([vote]: Reading, servers: number): PeerId {
  return typeof vote === 'number' && vote >= 0 && vote < servers ? vote + 1 : NONE;
}

/**
 * Returns the end of the log, or null if it may be a placeholder, whose index and term need not be
 * those of the snapshot.
 */
export function logEndIn([, ...entries]: Reading, hasSnapshot: boolean): LogEnd | null {
  const [lastIndex = 0, lastTerm, command] = entries.at(-1) ?? [];
  if (lastIndex <= 0) return hasSnapshot ? null : { lastIndex: 0, lastTerm: 0 };
  const isCommand = typeof command === 'number' || typeof command === 'string';
  return isCommand && typeof lastTerm === 'number' && lastTerm > 0 ? { lastIndex, lastTerm } : null;
}

/** A command that is not a number crosses the guest's interface as JSON. */
export function toLabCommand(command: unknown): LabCommand {
  return Number.isSafeInteger(command) ? (command as number) : JSON.stringify(command ?? null);
}

/**
 * An ApplyMsg has no term, so every entry has term 0, and checks compare commands only. A command
 * that no client proposed is a no-op.
 */
export function toEntry(command: LabCommand): LogEntry {
  if (typeof command === 'number') return { term: 0, command };
  try {
    return { term: 0, command: JSON.parse(command) };
  } catch {
    return { term: 0, kind: 'noop' };
  }
}

/** Adds the entries of `reading` to `seen`, by index and with their terms for displays. */
export function noteTerms(seen: Map<number, LogEntry>, [, ...read]: Reading): void {
  for (const [index, term, command] of read) {
    const isCommand = typeof command === 'number' || typeof command === 'string';
    const known = seen.get(index);
    if (known !== undefined && shownTerm(known) === term) continue;
    if (isCommand && Number.isSafeInteger(term) && Number(term) > 0)
      seen.set(index, withShownTerm(toEntry(command), Number(term)));
  }
}

/**
 * The log of a server: the applied entries, followed by the entries that `reading` shows. An entry
 * that is among those `seen` shows its term.
 */
export function logView(
  applied: readonly LogEntry[],
  reading: Reading | null,
  lastKnownTerm: number,
  seen?: ReadonlyMap<number, LogEntry>,
): LogView {
  const count = applied.length;
  const [, ...read] = reading ?? [null];
  const tail: LogEntry[] = [];
  let base = count;
  let lastTerm = lastKnownTerm;
  for (const [index, term, command] of read) {
    if (Number.isSafeInteger(term) && Number(term) >= 0) lastTerm = Number(term);
    if (index <= base + tail.length) continue;
    // What lies before a gap or a placeholder cannot be read, like the content of a snapshot.
    const isCommand = typeof command === 'number' || typeof command === 'string';
    if (!isCommand || index > base + tail.length + 1) {
      base = isCommand ? index - 1 : index;
      tail.length = 0;
    }
    if (isCommand) tail.push(toEntry(command));
  }
  const snapshotIndex = base > count ? base : 0;
  return {
    snapshotIndex,
    snapshotTerm: 0,
    lastIndex: base + tail.length,
    // Searches use this to choose candidates that can win.
    lastTerm,
    entryAt(index) {
      if (index <= snapshotIndex) return undefined;
      const entry = index <= count ? applied[index - 1] : tail[index - base - 1];
      const withTerm = seen?.get(index);
      return entry && withTerm && sameEntry(entry, withTerm) ? withTerm : entry;
    },
  };
}
