/**
 * Compares scenarios by their failures in a fixed number of events. The first failure alone, which
 * plain-fuzz.ts measures, is mostly luck.
 *
 *     node --import tsx bench/failure-rates.ts BUGS [SCENARIOS] [EVENTS] [RANGES]
 *
 * bugs.ts explains BUGS. SCENARIOS and RANGES have commas between their items. Range k starts at seed
 * k * 1,000,000 + 1, and gets EVENTS events. Known defects of a library do not count as failures.
 */
import { generateSchedule, subjectOf } from '../api/run.ts';
import type { Peer } from '../contract/index.ts';
import { identityOf } from '../record/cause/identity.ts';
import { seedOf } from '../sim/random/choose.ts';
import { runToEnd } from '../sim/run.ts';
import { bugsNamed } from './bugs.ts';

const [bugs = 'catalogue', scenarios = 'adaptive-1,adaptive-2', cap = '1000000', ranges = '0,1,2'] =
  process.argv.slice(2);

function measure(given: Peer, scenario: string, range: number): string {
  const subject = subjectOf('failure-rates', given, { scenario });
  const { peer } = subject;
  const failing: number[] = [];
  const codes = new Set<string>();
  let runs = 0;
  for (let total = 0; total < Number(cap);) {
    const schedule = generateSchedule(subject, seedOf(range * 1_000_000 + ++runs), {});
    const { violation, position: events } = runToEnd(peer, schedule);
    total += Math.max(1, events);
    if (violation === null) continue;
    const identity = peer.adapterTraits?.recogniser
      ? identityOf(peer, schedule, { violation, events })
      : '';
    if (identity.startsWith('Known defect')) continue;
    failing.push(runs);
    codes.add(violation.code);
  }
  const first = failing.length === 0 ? '' : `, first at ${failing.slice(0, 3).join(', ')}`;
  return `${String(failing.length).padStart(4)} in ${runs} runs${first}  ${[...codes].join(', ')}`;
}

for (const { name, peer } of await bugsNamed(bugs)) {
  for (const scenario of scenarios.split(',')) {
    for (const range of ranges.split(',').map(Number)) {
      console.log(
        `${name.padEnd(30)} ${scenario} range ${range}: ${measure(peer, scenario, range)}`,
      );
    }
  }
}
