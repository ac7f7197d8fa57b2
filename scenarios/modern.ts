/** The scenarios of a Raft that people run today, whose cluster changes. */
import type { Peer } from '../contract/peer.ts';
import { guardedRaft, modernRaft, raft } from '../raft/index.ts';
import { portfolio } from '../search/strategies/portfolio.ts';
import { Sequence, type Seed } from '../sim/random/choose.ts';
import { suited } from '../sim/faults/suited.ts';
import { drawSwarm, EVERYTHING } from '../sim/faults/swarm.ts';
import { mixedVersions } from '../sim/peer/mixed-versions.ts';
import type { Drawn } from '../sim/schedule/schedule.ts';
import { audited } from './audit/audited.ts';
import { drawPartial } from './partial/graphs.ts';
import { onConnections } from './recipes/connections.ts';
import { faultNames, OPERATIONS } from './recipes/fault-names.ts';
import type { Scenario } from './recipes/scenario.ts';
import { withUnevenLeases } from './recipes/uneven-leases.ts';
import { drawUsurpers } from './recipes/adversaries.ts';
import { ownRaft, peerUnderTest, withClients } from './subject.ts';

export const modernPeer = withClients(modernRaft);

/** What people run today has more to get wrong than the paper's Raft. A user's own peer is what it is. */
function modernSubject(): Peer {
  const peer = peerUnderTest();
  return peer === ownRaft ? modernPeer : peer;
}

function modern(
  own: Pick<Scenario, 'name' | 'description' | 'faults' | 'features' | 'draw'>,
): Scenario {
  return {
    ...own,
    get peer() {
      return modernSubject();
    },
    planted: false,
    thorough: false,
  };
}

const FEATURES = ['read', 'transfer', 'reconfigure'] as const;

export const modernPortfolio = modern({
  name: 'modern',
  features: FEATURES,
  description: 'the portfolio for a Raft with pre-votes, transfers and changes of membership',
  faults: portfolio.faults,
  draw: (seed, peers) => suited(modernSubject(), seed, portfolio.draw(seed, peers)),
});

export const modernChaos = modern({
  name: 'modern-chaos',
  features: FEATURES,
  description: 'everything for the same Raft, and operators who change the cluster',
  faults: [...faultNames(EVERYTHING), ...OPERATIONS, 'disconnect'],
  draw: (seed, peers) => suited(modernSubject(), seed, drawChaos(seed, peers)),
});

/** In a quarter of the runs servers are told when a connection breaks. */
function drawChaos(seed: Seed, peers: number): Drawn {
  const drawn = drawSwarm(seed, peers, EVERYTHING);
  return new Sequence(seed, 'transport').chance(250_000) ? onConnections(drawn) : drawn;
}

export const partial = modern({
  name: 'partial',
  description: 'all servers run, and each reaches only some of the others',
  faults: ['partition', 'message-cut'],
  draw: drawPartial,
});

const auditedPeer = withClients(audited(modernRaft));

/** No user's peer takes its place: the rules read the messages of ours. */
export const audit: Scenario = {
  name: 'audit',
  description: 'our modern Raft, which must also honour its options and waste nothing',
  peer: auditedPeer,
  planted: false,
  faults: portfolio.faults,
  thorough: false,
  draw: (seed, peers) => {
    const isChaos = new Sequence(seed, 'audit').chance(100_000);
    return suited(
      auditedPeer,
      seed,
      isChaos ? drawChaos(seed, peers) : portfolio.draw(seed, peers),
    );
  },
};

const guardedPeer = withClients(withUnevenLeases(guardedRaft));

/** By the clock, as such a peer needs one. No user's peer takes its place. */
export const leaseGuard: Scenario = {
  name: 'lease-guard',
  description:
    'a Raft whose log is its lease, whose leaders are cut off just before others succeed them',
  peer: guardedPeer,
  planted: false,
  faults: [...faultNames(EVERYTHING), ...OPERATIONS],
  thorough: false,
  draw: (seed, peers) => {
    const isChaos = new Sequence(seed, 'lease-guard').chance(500_000);
    return isChaos
      ? suited(guardedPeer, seed, drawSwarm(seed, peers, EVERYTHING))
      : drawUsurpers(seed, peers);
  },
};

/** A cluster whose servers run `old` until they restart, and `next` from then on. */
export function upgrading(old: Peer, next: Peer): Peer {
  return mixedVersions([old, next], (_server, start) => (start > 1 ? 1 : 0));
}

const upgraded = upgrading(raft, modernRaft);

/** No user's peer takes its place: there would have to be two. */
export const rollingUpgrade: Scenario = {
  name: 'rolling-upgrade',
  description: 'a Raft as in the paper, whose servers come back as modern ones when they restart',
  peer: upgraded,
  planted: false,
  faults: [...faultNames(EVERYTHING), ...OPERATIONS],
  thorough: false,
  draw: (seed, peers) => suited(upgraded, seed, drawSwarm(seed, peers, EVERYTHING)),
};
