/** What a run of a failing schedule says about the commit that it ran on. */
import type { CompletePeer } from '../../../sim/peer/complete-peer.ts';
import type { RunResult } from '../../../sim/run.ts';
import type { Decision } from '../../../sim/schedule/decision.ts';

export interface Verdict {
  /** In the words of git. */
  readonly commit: 'good' | 'bad' | 'skip';
  readonly because: string;
}

/**
 * `property` is what the schedule broke. Correct code often leaves the end of a schedule without effect: no second leader, so
 * none of its messages. So a pass counts, unless the schedule does not even get going or names messages that the peer lacks.
 */
export function verdictOf(
  property: string,
  decisions: readonly Decision[],
  { declaresKinds, messageKinds }: CompletePeer,
  { verdict, violation, inapplicable }: RunResult,
): Verdict {
  if (violation?.property === property)
    return { commit: 'bad', because: `${property} is violated` };
  if (violation !== null)
    return { commit: 'skip', because: `${violation.property} is violated first` };
  if (verdict === 'limit') return { commit: 'skip', because: 'the run reached a limit' };
  const kinds = decisions.flatMap((each) => (each.do === 'deliver' ? each.kind : []));
  const unknown = kinds.find((kind) => !messageKinds.includes(kind));
  if (declaresKinds && unknown !== undefined) {
    return { commit: 'skip', because: `the peer has no message ${unknown}` };
  }
  const applied = `${decisions.length - inapplicable.length} of ${decisions.length} decisions apply`;
  if (2 * inapplicable.length > decisions.length)
    return { commit: 'skip', because: `only ${applied}` };
  return {
    commit: 'good',
    because: `${property} holds${inapplicable.length === 0 ? '' : `; ${applied}`}`,
  };
}
