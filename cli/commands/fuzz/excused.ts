/** Reports the violations that a campaign excused. */
import type { FuzzOutcome } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { drawRun } from '../../../campaign/kinds/fuzz/runs.ts';
import { type CampaignReport, describeExcused } from '../../../project/config/reporter.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { commandLine, seedTarget } from '../../terminal/commands.ts';
import { label } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { wrapRow } from '../../../lib/wrap.ts';

/** Null if no violation was excused. */
export function excusedIn(
  { spec, totals }: FuzzOutcome,
  scenario: Scenario,
): CampaignReport['excused'] {
  const { excused: count, excusedSeed: seed } = totals;
  if (seed === null) return null;
  const { config } = drawRun(scenario, spec, seed).schedule;
  const replay = commandLine(`replay ${seedTarget(seed, scenario.name, config)}`);
  return { count, seed: String(seed), replay };
}

export function printExcused(terminal: Terminal, outcome: FuzzOutcome, scenario: Scenario): void {
  const excused = excusedIn(outcome, scenario);
  if (excused == null) return;
  for (const line of wrapRow(label('Excused'), describeExcused(excused))) terminal.out(line);
  terminal.out(`${label('')}${excused.replay}`);
}
