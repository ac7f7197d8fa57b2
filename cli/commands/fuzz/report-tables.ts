/** The tables of a campaign: how often each fault and situation had its turn. */
import type { Totals } from '../../../campaign/kinds/fuzz/totals.ts';
import { wrapRow } from '../../../lib/wrap.ts';
import { FAULT_NAMES, SITUATION_NAMES, SITUATIONS } from '../../../sim/coverage/tally.ts';
import { grouped } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** What never had its turn is left out. */
export function printTables(terminal: Terminal, { tally }: Totals): void {
  const { faults, situations } = tally;
  terminal.out('');
  terminal.out(`  ${'Faults'.padEnd(30)}${'attempted'.padStart(14)}${'applied'.padStart(14)}`);
  for (const name of FAULT_NAMES) {
    const { attempted, applied } = faults[name];
    if (attempted > 0) terminal.out(row(name, attempted) + grouped(applied).padStart(14));
  }
  terminal.out('');
  terminal.out(`  ${'Raft situations'.padEnd(30)}${'reached'.padStart(14)}`);
  for (const name of SITUATION_NAMES) {
    if (situations[name] === 0) continue;
    const lines = wrapRow(`${row(name, situations[name])}  `, SITUATIONS[name]);
    for (const line of lines) terminal.out(line);
  }
}

function row(name: string, count: number): string {
  return `    ${name.padEnd(28)}${grouped(count).padStart(14)}`;
}
