/** Prints what a campaign should have tested and has not. */
import { hasGaps, type Gaps } from '../../../campaign/coverage/gaps.ts';
import { printable } from '../../../lib/errors.ts';
import { grouped, plural } from '../../terminal/format.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { SummaryOptions } from './report.ts';

/** How many cells a gap names; the others are counted. */
const CELLS_NAMED = 5;

function cellNames(names: readonly string[]): string {
  const rest = names.length - CELLS_NAMED;
  const more = rest > 0 ? ` and ${grouped(rest)} more` : '';
  return `${names
    .slice(0, CELLS_NAMED)
    .map((name) => printable(name))
    .join(', ')}${more}`;
}

/** Says which features of the scenario the peer lacks. */
export function featureWords({ features }: Gaps, scenario: string): string {
  const inputs = features.filter((feature) => feature !== 'snapshots');
  const lacks = [
    ...(inputs.length > 0 ? [`the peer must have ${inputs.join(', ')} in its inputs`] : []),
    ...(features.includes('snapshots') ? ['no server installed a snapshot'] : []),
  ];
  return `scenario ${scenario} was not exercised in full: ${lacks.join('; ')}`;
}

/** A sentence for each kind of gap. */
export function gapWords(gaps: Gaps, { name }: Pick<Scenario, 'name'>): readonly string[] {
  const words: string[] = [];
  const add = (text: string, names: readonly string[], list = names.join(', ')): void => {
    if (names.length > 0) words.push(`${text}: ${list}`);
  };
  if (gaps.features.length > 0) words.push(featureWords(gaps, name));
  if (gaps.plantedBugMissed) words.push(`the planted bug of scenario ${name} was not found`);
  const blind = gaps.blindRegressions.map((each) => printable(each));
  add('regressions that no longer show the planted bug', blind);
  add('faults that never took effect', gaps.faults);
  add('situations never reached', gaps.situations);
  const { cells, contradicted, invariants } = gaps;
  add('cells that this many runs should reach and did not', cells, cellNames(cells));
  add('cells declared impossible that were reached', contradicted, cellNames(contradicted));
  add('invariants never evaluated', invariants);
  if (gaps.undecided > 0) {
    words.push(
      `runs whose client history may not have been checked completely: ${grouped(gaps.undecided)}`,
    );
  }
  return words;
}

export function printGaps(
  terminal: Terminal,
  { gaps, strict, scenario }: Pick<SummaryOptions, 'gaps' | 'strict' | 'scenario'>,
): void {
  if (!hasGaps(gaps)) return;
  terminal.out('');
  const effect = strict
    ? 'with --strict this fails the campaign'
    : 'more seeds may help; --strict fails on this';
  terminal.out(`  ${terminal.style('yellow', 'Not tested')} (${effect})`);
  for (const words of gapWords(gaps, scenario)) {
    terminal.out(`    ${terminal.style('yellow', words)}`);
  }
}

/** `2 faults, 5 cells`: what a campaign missed, in numbers. */
export function countGaps(gaps: Gaps): string {
  const { faults, situations, cells, contradicted, invariants, blindRegressions } = gaps;
  const counts = [
    plural(gaps.features.length, 'feature'),
    plural(faults.length, 'fault'),
    plural(situations.length, 'situation'),
    plural(cells.length + contradicted.length, 'cell'),
    plural(invariants.length, 'invariant'),
    plural(blindRegressions.length, 'regression'),
    `${gaps.undecided} client ${gaps.undecided === 1 ? 'history' : 'histories'}`,
    ...(gaps.plantedBugMissed ? ['the planted bug'] : []),
  ];
  return counts.filter((words) => !words.startsWith('0 ')).join(', ');
}
