/** The registry of scenarios: files and the command line name them, nothing else does. */
import { suited } from '../sim/faults/suited.ts';
import { strategyNamed } from '../search/strategies/index.ts';
import type { Strategy } from '../search/strategies/strategy.ts';
import { faultsOnConnections, onConnections } from './recipes/connections.ts';
import { BUILT_IN } from './built-in.ts';
import type { Scenario } from './recipes/scenario.ts';
import { Registry } from '../lib/registry.ts';
import { argumentsOf } from '../lib/arguments.ts';
import { ownRaft, peerUnderTest } from './subject.ts';
import { modernPeer } from './modern.ts';

export let scenarios: readonly Scenario[] = BUILT_IN;

const registry = new Registry<Scenario>('scenario');
for (const each of BUILT_IN) registry.add(each.name, each);

/**
 * From now on `scenario` is found by its name. Throws RaftSimError E_USAGE if the name is taken.
 *
 * @example
 * registerScenario({ ...scenarioNamed('chaos')!, name: 'five', draw: (seed) => drawSwarm(seed, 5, EVERYTHING) });
 */
export function registerScenario(scenario: Scenario): void {
  checkScenario(scenario, 'registerScenario');
  registry.add(scenario.name, scenario);
  scenarios = registry.all;
}

/** Replaces the scenarios of the previous project. See project.ts. */
export function useProjectScenarios(added: readonly Scenario[]): void {
  for (const each of added) checkScenario(each, 'scenarios');
  registry.useProject(added);
  scenarios = registry.all;
}

function checkScenario(scenario: Scenario, source: string): void {
  argumentsOf(source).object('scenario', scenario, 'peer', 'draw').text('name', scenario.name);
}

/**
 * A copy of a built-in scenario holds the built-in Raft if it was made before the user's peer was
 * loaded, as in a configuration file. It must run the user's peer, like the original.
 */
function withPeerUnderTest(name: string): Scenario | undefined {
  const scenario = registry.get(name);
  const peer = peerUnderTest();
  if (scenario === undefined || peer === ownRaft) return scenario;
  return scenario.peer === ownRaft || scenario.peer === modernPeer
    ? { ...scenario, peer }
    : scenario;
}

/** Between the name of a scenario and that of the strategy that draws its runs. */
const DRAWN_BY = '@';

/**
 * The scenario of this name; undefined if none is registered. `chaos@macros` is the scenario `chaos` with its runs drawn by
 * the strategy `macros`: the same peer in other situations.
 */
export function scenarioNamed(name: string): Scenario | undefined {
  argumentsOf('scenarioNamed').text('name', name);
  const [base = '', by, more] = name.split(DRAWN_BY);
  const scenario = withPeerUnderTest(base);
  if (scenario === undefined || by === undefined || more !== undefined)
    return withPeerUnderTest(name);
  const strategy = strategyNamed(by);
  return strategy === undefined ? undefined : drawnBy(scenario, strategy);
}

/** A scenario with its runs drawn by a strategy, in place of what draws them otherwise. */
export function drawnBy(scenario: Scenario, strategy: Strategy): Scenario {
  const { peer, size, connected: isConnected = false } = scenario;
  const [base = ''] = scenario.name.split(DRAWN_BY);
  return {
    ...scenario,
    name: `${base}${DRAWN_BY}${strategy.name}`,
    faults: isConnected ? faultsOnConnections(strategy.faults) : strategy.faults,
    thorough: false,
    draw: (seed, peers) => {
      const drawn = suited(peer, seed, strategy.draw(seed, size ?? peers));
      return isConnected ? onConnections(drawn) : drawn;
    },
  };
}
