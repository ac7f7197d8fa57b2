/** The scenarios that come with the simulator. */
import type { Peer } from '../contract/peer.ts';
import { CALM_CONFIG } from '../sim/schedule/config.ts';
import { suited } from '../sim/faults/suited.ts';
import { EVERYTHING, drawSwarm, type SwarmOptions } from '../sim/faults/swarm.ts';
import { portfolio } from '../search/strategies/portfolio.ts';
import { doubleVote } from './bugs/votes.ts';
import { CLOCK_BUGS } from './bugs/clocks.ts';
import { PLANTED_BUGS, type PlantedBug } from './bugs/index.ts';
import { faultsOnConnections, onConnections } from './recipes/connections.ts';
import { faultNames } from './recipes/fault-names.ts';
import { FIGURE_8 } from './recipes/recipes.ts';
import type { Scenario } from './recipes/scenario.ts';
import {
  audit,
  leaseGuard,
  modernChaos,
  modernPortfolio,
  partial,
  rollingUpgrade,
} from './modern.ts';
import { peerUnderTest } from './subject.ts';
import { DEPRECATED_BUGS } from '../deprecated/scenarios/bugs.ts';

const NOTHING: SwarmOptions = {
  faults: [],
  lossyNetwork: false,
  lossyDisk: false,
  adversaries: false,
  snapshots: false,
};

/** Runs drawn from the seed with the faults that `options` allow. */
function swarm(name: string, description: string, options: SwarmOptions, planted?: Peer): Scenario {
  return {
    name,
    description,
    get peer() {
      return planted ?? peerUnderTest();
    },
    planted: planted !== undefined,
    faults: faultNames(options),
    thorough: options === EVERYTHING,
    ...(options !== EVERYTHING && options.snapshots && { features: ['snapshots'] }),
    draw: (seed, peers) => {
      const drawn = drawSwarm(seed, peers, options);
      return options === EVERYTHING ? suited(planted ?? peerUnderTest(), seed, drawn) : drawn;
    },
  };
}

/** The scenario of a planted bug: chaos, unless that finds it hardly ever. */
function bugScenario({ name, description, peer, recipe, peers: size }: PlantedBug): Scenario {
  const where = recipe === undefined ? '' : `, ${recipe.where}`;
  const servers = size === undefined ? '' : `, ${size} servers`;
  const chaos = swarm(`bug-${name}`, `planted${where}${servers}: ${description}`, EVERYTHING, peer);
  const drawn = recipe ?? chaos;
  return {
    ...chaos,
    faults: drawn.faults,
    thorough: drawn === chaos,
    size,
    draw: (seed, peers) => drawn.draw(seed, size ?? peers),
  };
}

/** Steady load and no faults whatever the seed, which decides latencies and timeouts only. */
const calm: Scenario = {
  name: 'calm',
  description: 'no faults and a steady load: the base line',
  get peer() {
    return peerUnderTest();
  },
  planted: false,
  faults: [],
  thorough: false,
  draw: (_seed, peers) => ({ config: { ...CALM_CONFIG, peers }, faults: [] }),
};

const figure8: Scenario = {
  name: 'figure-8',
  description: 'leaders are cut off again and again, with entries that nobody else has',
  get peer() {
    return peerUnderTest();
  },
  planted: false,
  faults: FIGURE_8.faults,
  thorough: false,
  draw: FIGURE_8.draw,
};

/** All faults again, on another network. */
function connected(scenario: Scenario, name: string, description: string): Scenario {
  return {
    ...scenario,
    get peer() {
      return peerUnderTest();
    },
    name,
    description,
    connected: true,
    faults: faultsOnConnections(scenario.faults),
    thorough: false,
    draw: (seed, peers) => onConnections(scenario.draw(seed, peers)),
  };
}

/** What a campaign runs unless it is told otherwise. */
const everyStrategy: Scenario = {
  name: 'portfolio',
  description: 'every strategy in turn: random walks, walks with a plan, and runs by the clock',
  get peer() {
    return peerUnderTest();
  },
  planted: false,
  faults: portfolio.faults,
  thorough: false,
  draw: (seed, peers) => suited(peerUnderTest(), seed, portfolio.draw(seed, peers)),
};

const chaos = swarm(
  'chaos',
  'everything: crashes, partitions, lossy network and disks, clocks, adversaries',
  EVERYTHING,
);

export const BUILT_IN: readonly Scenario[] = [
  everyStrategy,
  chaos,
  modernPortfolio,
  modernChaos,
  calm,
  swarm('crashes', 'servers crash and come back; unfinished writes are lost or torn', {
    ...NOTHING,
    faults: ['crash'],
    lossyDisk: true,
  }),
  swarm('partitions', 'links are cut or clogged, in one direction or both', {
    ...NOTHING,
    faults: ['partition', 'clog'],
  }),
  swarm('lossy', 'messages are lost, doubled, delayed and reordered', {
    ...NOTHING,
    faults: ['slow'],
    lossyNetwork: true,
  }),
  connected(
    chaos,
    'connections',
    'everything, with connections that keep the order of their messages and break',
  ),
  swarm('snapshots', 'crashes and partitions while logs are compacted all the time', {
    ...NOTHING,
    faults: ['crash', 'partition', 'pause'],
    lossyDisk: true,
    snapshots: true,
  }),
  rollingUpgrade,
  leaseGuard,
  audit,
  figure8,
  partial,
  swarm(
    'canary',
    'the planted bug that a campaign must find: servers vote twice in a term',
    EVERYTHING,
    doubleVote,
  ),
  ...[...PLANTED_BUGS, ...CLOCK_BUGS, ...DEPRECATED_BUGS].map(bugScenario),
];
