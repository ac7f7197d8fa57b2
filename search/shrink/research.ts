/**
 * Searches around a failing schedule from which nothing more can be removed: other orders, other voters, other messages. The
 * search moves to any mutant that still fails with no more decisions. So it drifts over schedules of this size until one of
 * them can be reduced. (After the re-searches of DEMi and of Hypothesis, with a plateau walk instead of restarts.)
 */
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import { mutant } from './mutants.ts';
import type { Offers } from './pass.ts';
import type { Failing } from './trial.ts';

/** Longer schedules are not searched around: there is still plenty to remove. */
const MAX_LENGTH = 400;

/** Mutants for each pair of decisions; after that many, a short schedule is almost exhausted. */
const MUTANTS_PER_PAIR = 40;

/** Offers at most `budget` mutants, each one drawn from `seed`. */
export function* research(start: Failing, seed: Seed, budget: number): Offers {
  if (start.decisions.length > MAX_LENGTH || start.decisions.length < 2) return;
  const draw = new Sequence(seed, 'research');
  let current = start;
  let shortest = start.decisions.length;
  for (let spent = 0; spent < Math.min(budget, MUTANTS_PER_PAIR * shortest * shortest); spent++) {
    const found = yield mutant(draw, current);
    if (found === null) continue;
    const length = found.decisions.length;
    // Occasionally accept a longer schedule, to get around a local minimum.
    if (length > current.decisions.length && !(length <= shortest + 1 && draw.chance(100_000)))
      continue;
    current = found;
    if (length >= shortest) continue;
    shortest = length;
    // It got shorter: check what else has become superfluous.
    for (let i = current.decisions.length - 1; i >= 0; i--) {
      if (i >= current.decisions.length) continue;
      spent++;
      const { decisions } = current;
      current =
        (yield {
          base: current,
          decisions: decisions.filter((_, at) => at !== i),
        }) ?? current;
    }
    shortest = current.decisions.length;
  }
}
