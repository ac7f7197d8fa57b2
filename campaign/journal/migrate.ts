/** Upgrades the layout of older journals in memory. The files are never rewritten. */
import { fieldOf, isRecord } from '../../sim/schedule/file/errors.ts';

/** Whether a parsed journal has format version 1 or 2, which only older engine semantics wrote. */
export function isOldJournal(parsed: unknown): boolean {
  const version = fieldOf(parsed, 'formatVersion');
  return version === 1 || version === 2;
}

/**
 * Returns a parsed journal in the layout of version 3, without validating it. Older versions were
 * only written by `fuzz`. Their counters keep the names of their time, and the hash chain of
 * version 1 cannot be added to other digests, so the result can be read but not continued.
 */
export function migrateJournal(parsed: unknown): unknown {
  if (!isOldJournal(parsed) || !isRecord(parsed)) return parsed;
  const { draws, corpus, done, ...rest } = parsed;
  return {
    kind: 'fuzz',
    ended: false,
    basis: { draws, corpus },
    ...rest,
    done: isRecord(done) ? { digest: done['chain'], ...done } : done,
  };
}
