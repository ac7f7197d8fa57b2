/** Finds the files whose operations are still drawn from `request`, so that an edit of it would disarm them. */
import type { Peer } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { commandToSaveAgain } from '../../project/files/recorded-peer.ts';
import { recordRun } from '../../project/files/recorded-run.ts';
import { hasOwnRequest } from '../../sim/peer/key-value.ts';
import { unobserved } from '../../sim/peer/printing.ts';
import type { StoredRun } from './stored.ts';

/** Names the command that rewrites a failure's file with its operations. Returns null if it needs none. */
export function operationsWarning(
  peer: Peer,
  { schedule, expect, path, peer: origin }: StoredRun,
): string | null {
  const mayLack = expect?.property != null && schedule.config.operations === undefined;
  if (!mayLack || !hasOwnRequest(peer.service)) return null;
  if (!unobserved(() => recordRun(peer, schedule)).operations?.length) return null;
  return printable(
    `${path} does not hold its operations, so it tests others once \`request\` changes. To store them, run: ${commandToSaveAgain(path, origin)}`,
  );
}
