/** `raft-sim list`: the scenarios, the strategies, and the tests of the lab. */
import { Argument, type Command } from 'commander';
import { ALL_LAB_TESTS } from '../../../lab/suite/index.ts';
import { scenarios } from '../../../scenarios/index.ts';
import { allStrategies } from '../../../search/strategies/index.ts';
import { ExitCode } from '../../output/exit-codes.ts';
import type { Terminal } from '../../output/terminal.ts';
import { allChecks, type Check } from '../../../sim/check/invariants/catalogue.ts';
import { printable } from '../../../lib/errors.ts';
import { wrapRow } from '../../../lib/wrap.ts';
import { filled } from '../../output/help.ts';

const LIST_HELP = filled(`
A planted bug is a deliberate mistake in a copy of Raft. Scenarios with one show what violations look like, and prove that
the checks can find them.`);

/** Adds the command to `program`. */
export function addListCommand(
  program: Command,
  terminal: Terminal,
  finish: (code: ExitCode) => void,
): void {
  program
    .command('list')
    .description('list the scenarios, strategies and tests of the lab, or the invariants')
    .addArgument(new Argument('[what]', 'list only these').choices(Object.keys(LISTS)))
    .addHelpText('after', LIST_HELP)
    .action((what: keyof typeof LISTS | undefined) => {
      if (what === undefined) listAll(terminal);
      else LISTS[what](terminal);
      finish(ExitCode.Pass);
    });
}

const LISTS = {
  scenarios: listScenarios,
  strategies: listStrategies,
  tests: listTests,
  invariants: listChecks,
};

function listAll(terminal: Terminal): void {
  listScenarios(terminal);
  terminal.out('');
  listStrategies(terminal);
  terminal.out('');
  listTests(terminal);
}

function widthOf(named: readonly { readonly name: string }[]): number {
  return Math.max(...named.map(({ name }) => name.length));
}

function listScenarios(terminal: Terminal): void {
  const width = widthOf(scenarios);
  for (const { name, description, planted } of scenarios) {
    const mark = planted ? terminal.style('yellow', 'planted bug') : 'correct    ';
    terminal.out(`${terminal.style('bold', name.padEnd(width))}  ${mark}  ${description}`);
  }
}

function listStrategies(terminal: Terminal): void {
  const width = widthOf(scenarios);
  terminal.out('Strategies, for --strategy and for raft-sim bugs:');
  for (const { name, description } of allStrategies()) {
    terminal.out(`${terminal.style('bold', name.padEnd(width))}  ${description}`);
  }
}

function listTests(terminal: Terminal): void {
  const width = widthOf(ALL_LAB_TESTS);
  terminal.out(`Tests of the 6.824 lab, for raft-sim lab, and the bugs they catch:`);
  for (const { name, catches } of ALL_LAB_TESTS) {
    terminal.out(`${terminal.style('bold', name.padEnd(width))}  ${catches}`);
  }
}

function headingOf({ group, kind, bookkeeping }: Check): string {
  if (bookkeeping === true) return "Optional checks (enable with --with, or in the peer's `rules`)";
  if (group === 'invariant') return kind === 'local' ? 'Local invariants' : 'End-to-end invariants';
  return {
    liveness: 'Liveness',
    contract: 'The contract of peers',
    audit: 'The audit of the built-in Raft (--scenario audit)',
    lab: "Servers in the lab's own style",
  }[group];
}

function listChecks(terminal: Terminal): void {
  const checks = allChecks();
  for (const heading of new Set(checks.map(headingOf))) {
    terminal.out(terminal.style('bold', heading));
    for (const { name, statement, source } of checks.filter(
      (check) => headingOf(check) === heading,
    )) {
      const start = `  ${printable(name).padEnd(widthOf(checks))}  `;
      for (const line of wrapRow(start, printable(`${statement} [${source}]`))) terminal.out(line);
    }
    terminal.out('');
  }
  terminal.out('--without NAME disables any of them but Peer Contract.');
}
