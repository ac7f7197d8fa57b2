/** Walks of the correct modern Raft in which a lease may last arbitrarily long. */
import { scenarioNamed } from '../scenarios/index.ts';
import type { Scenario } from '../scenarios/recipes/scenario.ts';

const modern = scenarioNamed('modern@macros')!;

export const staleLeases: Scenario = {
  ...modern,
  name: 'stale-leases',
  draw(seed, peers) {
    const { config, ...drawn } = modern.draw(seed, peers);
    const options = { ...config.options, leaseReads: true };
    return {
      ...drawn,
      config: { ...config, options, clocks: { ...config.clocks, unbounded: true } },
    };
  },
};
