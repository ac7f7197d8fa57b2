/**
 * A project: everything that a user brings to the simulator, as one value. Each thread builds it
 * from the same configuration, and uses one project at a time.
 *
 * The `register*` functions add to the same registries, for every project of the process. Look
 * names up when they are needed, never while a module loads: no project is in use then.
 */
import type { Peer } from '../contract/index.ts';
import { useProjectStrategies } from '../search/strategies/index.ts';
import type { Strategy } from '../search/strategies/strategy.ts';
import type { Invariant } from '../sim/check/invariant.ts';
import { useProjectInvariants } from '../sim/check/invariants/index.ts';
import { useProjectScenarios } from './index.ts';
import type { Scenario } from './recipes/scenario.ts';
import { testPeer } from './subject.ts';

export interface Project {
  /** The pure peer under test; undefined for the built-in Raft. */
  readonly peer: Peer | undefined;
  readonly invariants: readonly Invariant[];
  readonly scenarios: readonly Scenario[];
  readonly strategies: readonly Strategy[];
}

export const EMPTY_PROJECT: Project = {
  peer: undefined,
  invariants: [],
  scenarios: [],
  strategies: [],
};

/**
 * Uses `project` in place of the previous one, of which nothing remains. Throws RaftSimError E_USAGE
 * if an item is malformed or its name is taken; the empty project is in use then.
 */
export function useProject(project: Project): void {
  try {
    install(project);
  } catch (error) {
    install(EMPTY_PROJECT);
    throw error;
  }
}

function install({ peer, invariants, scenarios, strategies }: Project): void {
  useProjectInvariants(invariants);
  useProjectStrategies(strategies);
  useProjectScenarios(scenarios);
  testPeer(peer);
}
