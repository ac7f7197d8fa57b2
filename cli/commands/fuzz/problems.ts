/** What a campaign found, in a line each, and how to look into what was cut short. */
import type { FuzzOutcome } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { drawRun, registeredScenario } from '../../../campaign/kinds/fuzz/runs.ts';
import { printable } from '../../../lib/errors.ts';
import { printProblems } from '../../report/campaign.ts';
import { commandLine, seedTarget } from '../../terminal/commands.ts';
import type { Terminal } from '../../terminal/terminal.ts';

export function printFuzzProblems(terminal: Terminal, outcome: FuzzOutcome): void {
  for (const { property, kind, seed, artefact } of outcome.found) {
    const where = artefact === null ? '' : `, see ${printable(artefact)}`;
    terminal.out(`    ${printable(property)} (${kind}), seed ${seed}${where}`);
  }
  const { spec } = outcome;
  const scenario = registeredScenario(spec.scenario);
  printProblems(terminal, outcome, 'kinds', ({ seed }) => {
    const { schedule } = drawRun(scenario, spec, seed);
    return [commandLine(`replay ${seedTarget(seed, scenario.name, schedule.config)}`)];
  });
}
