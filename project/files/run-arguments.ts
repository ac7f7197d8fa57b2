/** The arguments with which a command opens a run. Reports of commands and of tests print the same ones. */
import { shellWord } from '../../lib/node/shell.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { defaultSize } from '../../scenarios/recipes/sizes.ts';
import { seedOf, type SeedLike } from '../../sim/random/choose.ts';
import { tokenOf } from '../../sim/random/seed-token.ts';
import type { RuleChoice, SimulationConfig } from '../../sim/schedule/config.ts';

/** Names a generated run: `chaos:42`, with `--servers` unless the seed implies the size, and its checks. */
export function seedTarget(seed: SeedLike, scenario: string, config: SimulationConfig): string {
  return seedWords(seed, scenario, config)
    .map((word) => shellWord(word))
    .join(' ');
}

/** The words of {@link seedTarget}, without quotes. */
export function seedWords(seed: SeedLike, scenario: string, config: SimulationConfig): string[] {
  const known = scenarioNamed(scenario);
  const isImplied = known !== undefined && defaultSize(known, seedOf(seed)) === config.peers;
  const servers = isImplied ? [] : ['--servers', String(config.peers)];
  return [tokenOf({ scenario, seed }), ...servers, ...ruleWords(config)];
}

/** The options that enable and disable the same checks, each with a leading space. */
export function ruleOptions(choice: RuleChoice): string {
  return ruleWords(choice)
    .map((word) => ` ${shellWord(word)}`)
    .join('');
}

function ruleWords({ checks, without = [], with: asked = [] }: RuleChoice): string[] {
  return [
    ...(checks === undefined ? [] : ['--end-to-end']),
    ...without.flatMap((name) => ['--without', name]),
    ...asked.flatMap((name) => ['--with', name]),
  ];
}
