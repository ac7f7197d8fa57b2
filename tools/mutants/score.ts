/** Computes mutation scores. There are several, depending on which survivors are excluded. */
import type { Argument } from './arguments.ts';
import type { Outcome } from './runner.ts';
import type { Mutant } from './mutants.ts';

export interface Result {
  readonly mutant: Mutant;
  readonly outcome: Outcome;
  readonly argument: Argument | undefined;
}

/** Counts the included mutants and those found. A found mutant counts regardless of its label. */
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

/** Whether a mutant that is labelled equivalent behaved differently. */
export function isContradicted({ argument, outcome }: Result): boolean {
  return argument?.kind === 'equivalent' && (outcome.foundBy !== null || outcome.differed > 0);
}
