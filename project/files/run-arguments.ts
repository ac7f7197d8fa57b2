/** The arguments with which a command opens a run. Reports of commands and of tests print the same ones. */
import { shellQuote } from '../../lib/shell.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { defaultSize } from '../../scenarios/recipes/sizes.ts';
import { seedOf, type SeedLike } from '../../sim/random/choose.ts';
import { tokenOf } from '../../sim/random/seed-token.ts';
import type { RuleChoice, SimulationConfig } from '../../sim/schedule/config.ts';

/** Names a generated run: `chaos:42`, with `--servers` unless the seed implies the size, and its checks. */
export function seedTarget(seed: SeedLike, scenario: string, config: SimulationConfig): string {
  const known = scenarioNamed(scenario);
  const isImplied = known !== undefined && defaultSize(known, seedOf(seed)) === config.peers;
  const servers = isImplied ? '' : ` --servers ${config.peers}`;
  return `${shellQuote(tokenOf({ scenario, seed }))}${servers}${ruleOptions(config)}`;
}

/** The options that enable and disable the same checks, each with a leading space. */
export function ruleOptions({ checks, without = [], with: asked = [] }: RuleChoice): string {
  return [
    ...(checks === undefined ? [] : ['--end-to-end']),
    ...without.map((name) => `--without ${shellQuote(name)}`),
    ...asked.map((name) => `--with ${shellQuote(name)}`),
  ]
    .map((option) => ` ${option}`)
    .join('');
}
