/** The outcome of the whole suite as a table, for people and for a file under version control. */
import type { Peer, PeerMessage } from '../../contract/index.ts';
import { printable } from '../../lib/errors.ts';
import { conformanceCases, type ConformanceCase, type ConformanceOptions } from './cases.ts';
import { argumentsOf } from '../../lib/arguments.ts';

export interface ConformanceOutcome extends Pick<ConformanceCase, 'title' | 'tier' | 'source'> {
  readonly outcome: 'passes' | 'deviates' | 'missing' | 'fails';
  /** The reason of a deviation, what a missing case needs, or what went wrong; empty if the case passes. */
  readonly why: string;
}

/**
 * Checks all cases and returns how each ended.
 *
 * @example
 * console.log(printConformance(checkConformance(mine)));
 */
export function checkConformance<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  options: ConformanceOptions = {},
): readonly ConformanceOutcome[] {
  return conformanceCases(peer, options).map((each) => {
    const { title, tier, source } = each;
    return { title, tier, source, ...outcomeOf(each) };
  });
}

function outcomeOf(each: ConformanceCase): Pick<ConformanceOutcome, 'outcome' | 'why'> {
  try {
    each.check();
    return { outcome: each.expected, why: each.why };
  } catch (error) {
    const [first = ''] = String(error instanceof Error ? error.message : error).split('\n');
    return { outcome: 'fails', why: printable(first, 300) };
  }
}

/** The outcomes as text: a line for each case, with the reason if it does not pass, and the totals. */
export function printConformance(outcomes: readonly ConformanceOutcome[]): string {
  argumentsOf('printConformance').list('outcomes', outcomes);
  const width = Math.max(0, ...outcomes.map(({ source }) => source.length));
  const rows = outcomes.map(({ outcome, source, title, why }) => {
    const reason = why === '' ? '' : ` (${why})`;
    return `${outcome.padEnd(8)}  ${source.padEnd(width)}  ${title}${reason}`;
  });
  const totals = (['passes', 'deviates', 'missing', 'fails'] as const).map(
    (each) => `${outcomes.filter(({ outcome }) => outcome === each).length} ${each}`,
  );
  return [...rows, totals.join(', ')].join('\n');
}
