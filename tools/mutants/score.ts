/** What the hunts add up to. That depends on which survivors are excused, so there are several scores. */
import type { Argument } from './arguments.ts';
import type { Outcome } from './hunter.ts';
import type { Mutant } from './mutants.ts';

export interface Result {
  readonly mutant: Mutant;
  readonly outcome: Outcome;
  readonly argument: Argument | undefined;
}

/** How many mutants count, and how many of them are found. One that is found counts, whatever is argued. */
export function score(
  results: readonly Result[],
  excused: readonly Argument['kind'][],
): Record<'all' | 'found', number> {
  const counting = results.filter(
    ({ outcome, argument }) =>
      outcome.foundBy !== null || !excused.includes(argument?.kind ?? 'missed'),
  );
  return {
    all: counting.length,
    found: counting.filter(({ outcome }) => outcome.foundBy !== null).length,
  };
}

/** Whether a mutant that is said to be equivalent has acted differently. */
export function isContradicted({ argument, outcome }: Result): boolean {
  return argument?.kind === 'equivalent' && (outcome.foundBy !== null || outcome.differed > 0);
}
