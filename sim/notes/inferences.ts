/**
 * The checks see a class partly through what its host has inferred. If an inference is wrong, they accuse
 * a correct Raft, so a violation that rests on one names the option that replaces it.
 */
import type { AdapterTraits } from '../../contract/adapter.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { invariantOf } from '../check/invariants/index.ts';
import { observes } from '../check/observations.ts';
import { withNotes, type Violation } from '../check/violation.ts';

const INFERRED_CLAIMS: ReportNote = {
  code: 'inferred-claims',
  text: "This rests on what a message is and promises, which is inferred from a trial run. If it is of another kind, or promises less, say so with hostRaft's option `kind` or `claims`.",
};

export function withInferences(violation: Violation, traits: AdapterTraits): Violation {
  const isInferred = traits.infersClaims === true && restsOnClaims(violation);
  return isInferred ? withNotes(violation, INFERRED_CLAIMS) : violation;
}

function restsOnClaims(violation: Violation): boolean {
  const check = invariantOf(violation);
  if (check !== undefined && observes(check, 'claims')) return true;
  // The checks of a restart compare it with the server's earlier promises.
  return violation.refersTo.some(
    (each) =>
      each.kind === 'first-vote' ||
      (each.kind === 'acknowledgements' && each.from === violation.peer),
  );
}
