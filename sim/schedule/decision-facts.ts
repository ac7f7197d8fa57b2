/**
 * What happened in each decision of a failure. A run needs none of this. It lets search/adapt/ bring about
 * the same situation after the peer's code has changed.
 */
import type { StoredValue } from '../../lib/values/stored-value.ts';
import type { Decision } from './decision.ts';

/** The state of a server in Raft's own terms, such as `term` and `lastIndex`, which no refactoring changes. */
export type ServerFacts = Readonly<Record<string, string | number | boolean>>;

export interface DecisionFacts {
  /** The meaning that the peer has declared for the message or the timer. */
  readonly means?: string | undefined;
  /** The message, unless it is large. */
  readonly fields?: StoredValue | undefined;
  /** The facts of the decision's server that differ from those after its previous decision. */
  readonly changes?: ServerFacts | undefined;
  /** This marks the step that provably breaks a rule, or else the earliest suspect. */
  readonly faulty?: 'proven' | 'suspected' | undefined;
}

/** The keys are the very decisions of a schedule, so facts never get attached to an edited one. */
export type RunFacts = ReadonlyMap<Decision, DecisionFacts>;
