/**
 * The false alarms that releases have corrected. A correction also applies to stored runs, so an older
 * file may pass although the peer has not changed. Shrinking may have reduced a real bug to such a
 * case, so that pass gets a warning.
 */
import type { Peer } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { tokenOf } from '../../sim/random/seed-token.ts';
import type { RunOutcome } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';

interface Correction {
  /** The first `checksVersion` without the false alarm. */
  readonly since: number;
  /** The names of the checks that raised it. */
  readonly checks: readonly string[];
  readonly isOnlyForClasses?: true;
}

const CORRECTIONS: readonly Correction[] = [
  // A leader may refuse to add a voter while another is down, and has until the horizon to step down.
  { since: 7, checks: ['Liveness After Heal'] },
  // A class may commit entries or restore a snapshot before it has stored them, and may copy its entries.
  {
    since: 7,
    checks: [
      'Log Matching',
      'State Machine Safety',
      'Commit Before Apply',
      'Leader Append-Only',
      'Committed Never Truncated',
    ],
    isOnlyForClasses: true,
  },
];

/** A stored run, and the check whose violation it has recorded. */
interface StoredRun {
  readonly schedule: Pick<Schedule, 'scenario' | 'seed' | 'config'>;
  readonly expect: { readonly property: string | null } | null;
}

/** Whether a later release has corrected the check whose violation the file records. */
export function isCorrected(
  peer: Pick<Peer, 'adapterTraits'>,
  { schedule, expect }: StoredRun,
): boolean {
  return CORRECTIONS.some(
    ({ since, checks, isOnlyForClasses }) =>
      since > (schedule.config.checksVersion ?? Infinity) &&
      checks.includes(expect?.property ?? '') &&
      (!isOnlyForClasses || peer.adapterTraits?.hasAdapter === true),
  );
}

/** Returns a warning that names `source` if such a file has passed, and otherwise null. */
export function correctionWarning(
  peer: Peer,
  file: StoredRun,
  { verdict }: RunOutcome,
  source: string,
): string | null {
  if (verdict !== 'pass' || !isCorrected(peer, file)) return null;
  return printable(
    `${source} passes, but a false alarm of ${file.expect!.property} was corrected after it was saved. It may have been shrunk from a real bug, so also try its original seed, ${tokenOf(file.schedule)}.`,
  );
}
