/** A `Restore` that takes one `Read` for the whole of a record works only until a read is short. */
import { NAMED_RULES } from '../../contract/named-rules.ts';
import type { ReportNote } from '../../lib/notes.ts';
import type { InvariantContext } from '../check/invariant.ts';
import { replicaAgreement } from '../check/invariants/state-machine.ts';
import { withNotes, type Violation } from '../check/violation.ts';

export const AFTER_SHORT_READ: ReportNote = {
  code: 'short-read',
  text: `A Read in Restore has returned fewer bytes than were asked for and left, as io.Reader allows and a snapshot's file does. If Restore does not repeat such a Read, use io.ReadFull. To get whole reads, pass --without "${NAMED_RULES.shortReads}".`,
};

/** Adds that note if a server has reached a wrong state after a short read. `reportThrown` does so for a crash. */
export function withShortRead(violation: Violation, world: InvariantContext): Violation {
  if (violation.property !== replicaAgreement.name) return violation;
  const wasShort = world.peer?.adapterTraits?.hasHadShortRead?.(world.stateOf?.(violation.peer));
  return wasShort === true ? withNotes(violation, AFTER_SHORT_READ) : violation;
}
