/** A `Restore` that takes one `Read` for the whole of a record works only until a read is short. */
import { AFTER_SHORT_READ } from '../../contract/short-read.ts';
import type { InvariantContext } from '../check/invariant.ts';
import { replicaAgreement } from '../check/invariants/state-machine.ts';
import { withNotes, type Violation } from '../check/violation.ts';

/** Adds a note if a server has reached a wrong state after a short read. A crash brings its own. */
export function withShortRead(violation: Violation, world: InvariantContext): Violation {
  if (violation.property !== replicaAgreement.name) return violation;
  const wasShort = world.peer?.adapterTraits?.hasHadShortRead?.(world.stateOf?.(violation.peer));
  return wasShort === true ? withNotes(violation, AFTER_SHORT_READ) : violation;
}
