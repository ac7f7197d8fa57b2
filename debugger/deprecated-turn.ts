/** The former shape of a what-if that chooses the next event. */
import type { Decision } from '../sim/schedule/decision.ts';

/** @deprecated Use `{ kind: 'choose', decisions: [decision] }`. */
export interface SingleChoice {
  readonly kind: 'choose';
  readonly decision: Decision;
}

/** Converts a single choice to a list of one, and returns any other what-if unchanged. */
export function upgradeTurn<T extends object>(
  turn: T | SingleChoice,
): T | { readonly kind: 'choose'; readonly decisions: readonly Decision[] } {
  return 'decision' in turn ? { kind: 'choose', decisions: [turn.decision] } : turn;
}
