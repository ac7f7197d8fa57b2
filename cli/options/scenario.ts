/** The options that select what to run: the scenario, the strategy and the number of servers. */
import { Option } from 'commander';
import { drawnBy as withStrategy, scenarioNamed, scenarios } from '../../scenarios/index.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { didYouMean } from '../../lib/errors.ts';
import { allStrategies, strategyNamed } from '../../search/strategies/index.ts';
import type { Strategy } from '../../search/strategies/strategy.ts';
import { invocation } from '../output/format.ts';
import { parsePeerRange, parsePeers, usage, usageError } from './parse.ts';

const DEFAULT_SCENARIO = 'portfolio';
export const DEFAULT_PEERS = 5;

export function campaignScenarioOption(): Option {
  return new Option('--scenario <name>', "the scenario to run (see 'list')")
    .argParser(parseScenario)
    .default(defaultScenario(), DEFAULT_SCENARIO);
}

export function campaignPeersOption(): Option {
  const text = 'number of servers; with a range, the seed chooses it';
  return new Option('--peers <N|A..B>', text)
    .argParser(parsePeerRange)
    .default({ min: DEFAULT_PEERS, max: DEFAULT_PEERS }, String(DEFAULT_PEERS));
}

export function seedScenarioOption(): Option {
  const text = `the scenario of the seed (default ${DEFAULT_SCENARIO})`;
  return new Option('--scenario <name>', text).argParser(parseScenario);
}

export function seedPeersOption(): Option {
  const text = `number of servers for the seed (default ${DEFAULT_PEERS})`;
  return new Option('--peers <N>', text).argParser(parsePeers);
}

export function strategyOption(): Option {
  const text = "how runs are generated (see 'list'); short for --scenario NAME@STRATEGY";
  return new Option('--strategy <name>', text).argParser(parseStrategy);
}

/** Applies `--strategy`, if given. Throws RaftSimError E_USAGE if the scenario already has one. */
export function applyStrategy(scenario: Scenario, strategy: Strategy | undefined): Scenario {
  if (strategy === undefined) return scenario;
  if (scenario.name.includes('@')) {
    throw usageError(
      `--strategy cannot be used with --scenario ${scenario.name}, which already names a strategy`,
      {
        source: '--strategy',
        found: strategy.name,
        expected: `no strategy with --scenario ${scenario.name}`,
      },
    );
  }
  return withStrategy(scenario, strategy);
}

function parseStrategy(name: string): Strategy {
  const strategy = strategyNamed(name);
  if (strategy !== undefined) return strategy;
  const names = allStrategies().map((each) => each.name);
  throw usage('--strategy', name, 'the name of a strategy', didYouMean(name, names));
}

function parseScenario(name: string): Scenario {
  const scenario = scenarioNamed(name);
  if (scenario !== undefined) return scenario;
  const hint = didYouMean(
    name,
    scenarios.map((each) => each.name),
    `See ${invocation()} list.`,
  );
  throw usage('--scenario', name, 'the name of a scenario', hint);
}

/** The scenario that runs if none is named. */
export function defaultScenario(): Scenario {
  const scenario = scenarioNamed(DEFAULT_SCENARIO);
  if (scenario === undefined) throw new Error(`no scenario '${DEFAULT_SCENARIO}'`);
  return scenario;
}
