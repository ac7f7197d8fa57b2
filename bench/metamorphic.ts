/**
 * Measures how many more events it takes to find the planted bugs under each metamorphic wrapper.
 *
 *     node --import tsx bench/metamorphic.ts [trials per bug] [cap in events] [wrapper...]
 *
 * It counts events, not time, so the figures are the same on every machine.
 */
import { runTrial } from '../campaign/kinds/bugs/trial.ts';
import { PLANTED_BUGS } from '../scenarios/bugs/index.ts';
import { portfolio } from '../search/strategies/portfolio.ts';
import { wrapped, WRAPPERS } from '../test/metamorphic/wrappers.ts';

const [trials = '3', cap = '1000000', ...selected] = process.argv.slice(2);
const conditions = { cap: Number(cap), peersMin: 3, peersMax: 5, series: 0 };

interface Cost {
  /** The mean logarithm of the events until the bug is found. A miss counts as the cap. */
  readonly logEvents: number;
  readonly isFound: boolean;
}

function costsUnder(...names: readonly string[]): readonly Cost[] {
  return PLANTED_BUGS.map((bug) => {
    const wrappedBug = { ...bug, peer: wrapped(bug.peer, ...names) };
    const results = Array.from({ length: Number(trials) }, (_, repetition) =>
      runTrial(wrappedBug, portfolio, conditions, { oracles: 'all', repetition }),
    );
    return {
      logEvents: mean(results.map(({ events }) => Math.log(events))),
      isFound: results.some(({ caught }) => caught !== null),
    };
  });
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

function printRow(name: string, hides: boolean, costs: readonly Cost[]): void {
  const ratio = Math.exp(mean(costs.map((cost, i) => cost.logEvents - plain[i]!.logEvents)));
  const missed = PLANTED_BUGS.filter((_, i) => !costs[i]!.isFound).map((bug) => bug.name);
  const found = `${costs.length - missed.length} of ${costs.length}`;
  console.log(
    `| ${name} | ${hides ? 'yes' : 'no'} | ${ratio.toFixed(2)} | ${found} | ${missed.join(', ')} |`,
  );
}

const plain = costsUnder();
console.log('| wrapper | hides information | events / unwrapped | found | missed |');
console.log('| --- | --- | --- | --- | --- |');
printRow('none', false, plain);
for (const { name, hides } of WRAPPERS) {
  if (selected.length === 0 || selected.includes(name)) printRow(name, hides, costsUnder(name));
}
