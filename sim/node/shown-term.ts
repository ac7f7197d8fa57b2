/**
 * The term of an entry, for displays only. An adapter that learns terms from one source and applied
 * entries from another gives every entry term 0, so that the checks compare commands alone.
 */
import type { LogEntry } from '../../contract/peer.ts';

/** Returns a copy of `entry` that displays show with `term`. Comparisons of entries do not see it. */
export function withShownTerm(entry: LogEntry, term: number): LogEntry {
  return Object.defineProperty({ ...entry }, 'shownTerm', { value: term });
}

/** Returns the term to display, or 0 if it is unknown. */
export function shownTerm(entry: LogEntry & { readonly shownTerm?: number }): number {
  return entry.shownTerm ?? entry.term;
}
