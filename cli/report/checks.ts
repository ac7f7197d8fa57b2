/** Prints what became of the checks: one line, or a table of all of them. */
import { printable } from '../../lib/errors.ts';
import { describeSkipped, summariseChecks } from '../../record/format/checks.ts';
import { CHECK_STATUSES, type CheckResult } from '../../sim/check/invariants/catalogue.ts';
import { grouped, label } from '../terminal/format.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { wrapRow } from '../../lib/wrap.ts';

export function printCheckSummary(terminal: Terminal, checks: readonly CheckResult[]): void {
  terminal.out(`${label('Checks')}${printable(summariseChecks(checks))}`);
}

/** The evaluated checks with their counts, then the others, grouped by reason. */
export function printCheckTable(terminal: Terminal, checks: readonly CheckResult[]): void {
  const sorted = CHECK_STATUSES.flatMap((status) =>
    checks.filter((each) => each.status === status),
  );
  terminal.out('');
  terminal.out(`  ${'Checks'.padEnd(30)}${'evaluated'.padStart(14)}`);
  for (const { name, times } of sorted.filter((check) => check.times > 0)) {
    terminal.out(`    ${printable(name).padEnd(28)}${grouped(times).padStart(14)}`);
  }
  const skipped = sorted.filter((check) => check.times === 0);
  for (const why of new Set(skipped.map(describeSkipped))) {
    const names = skipped.filter((check) => describeSkipped(check) === why).map(({ name }) => name);
    for (const line of wrapRow('  ', why)) terminal.out(line);
    for (const line of wrapRow('    ', printable(names.join(', ')))) terminal.out(line);
  }
}
