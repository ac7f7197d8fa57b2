/** Scenarios for Raft with the dissertation's extensions: membership, pre-vote, transfer, reads. */
import type { Peer } from '../contract/peer.ts';
import { guardedRaft, modernRaft, raft } from '../raft/index.ts';
import { portfolio } from '../search/strategies/portfolio.ts';
import { Sequence, type Seed } from '../sim/random/choose.ts';
import { adaptToPeer } from '../sim/faults/adapt-to-peer.ts';
import { drawSwarm, EVERYTHING } from '../sim/faults/swarm.ts';
import { mixedVersions } from '../sim/peer/mixed-versions.ts';
import type { GeneratedSchedule } from '../sim/schedule/schedule.ts';
import { audited } from './audit/audited.ts';
import { drawPartial } from './partial/graphs.ts';
import { onConnections } from './recipes/connections.ts';
import { faultNames, OPERATIONS } from './recipes/fault-names.ts';
import type { Scenario } from './recipes/scenario.ts';
import { withUnevenLeases } from './recipes/uneven-leases.ts';
import { drawEarlySuccessors } from './recipes/adversaries.ts';
import { ownRaft, peerUnderTest, scenarioOfSubject, withClients } from './subject.ts';

export const modernPeer = withClients(modernRaft);

/** Returns the user's peer if there is one, and otherwise the built-in modern Raft. */
function modernSubject(): Peer {
  const peer = peerUnderTest();
  return peer === ownRaft ? modernPeer : peer;
}

function modern(
  own: Pick<Scenario, 'name' | 'description' | 'faults' | 'features' | 'draw'>,
): Scenario {
  return scenarioOfSubject(own, modernSubject);
}

const FEATURES = ['read', 'transfer', 'reconfigure'] as const;

export const modernPortfolio = modern({
  name: 'modern',
  features: FEATURES,
  description: 'portfolio with reads, transfers and membership changes',
  faults: portfolio.faults,
  draw: (seed, peers) => adaptToPeer(modernSubject(), seed, portfolio.draw(seed, peers)),
});

export const modernChaos = modern({
  name: 'modern-chaos',
  features: FEATURES,
  description: 'chaos with reads, transfers and membership changes',
  faults: [...faultNames(EVERYTHING), ...OPERATIONS, 'disconnect'],
  draw: (seed, peers) => adaptToPeer(modernSubject(), seed, drawChaos(seed, peers)),
});

/** Generates a chaos run. A quarter of the runs use connections, which report when they break. */
function drawChaos(seed: Seed, peers: number): GeneratedSchedule {
  const drawn = drawSwarm(seed, peers, EVERYTHING);
  return new Sequence(seed, 'transport').chance(250_000) ? onConnections(drawn) : drawn;
}

export const partial = modern({
  name: 'partial',
  description: 'partial connectivity: each server reaches only some others',
  faults: ['partition', 'message-cut'],
  draw: drawPartial,
});

const auditedPeer = withClients(audited(modernRaft));

/** Always runs the built-in peer, because the audit rules read its messages. */
export const audit: Scenario = {
  name: 'audit',
  description: 'the built-in Raft must honor its options and waste nothing',
  peer: auditedPeer,
  planted: false,
  faults: portfolio.faults,
  thorough: false,
  draw: (seed, peers) => {
    const isChaos = new Sequence(seed, 'audit').chance(100_000);
    return adaptToPeer(
      auditedPeer,
      seed,
      isChaos ? drawChaos(seed, peers) : portfolio.draw(seed, peers),
    );
  },
};

const guardedPeer = withClients(withUnevenLeases(guardedRaft));

/** Always runs the built-in LeaseGuard peer, in timed runs because it needs a clock. */
export const leaseGuard: Scenario = {
  name: 'lease-guard',
  description: 'the built-in LeaseGuard Raft, with isolated leaders',
  peer: guardedPeer,
  planted: false,
  faults: [...faultNames(EVERYTHING), ...OPERATIONS],
  thorough: false,
  draw: (seed, peers) => {
    const isChaos = new Sequence(seed, 'lease-guard').chance(500_000);
    return isChaos
      ? adaptToPeer(guardedPeer, seed, drawSwarm(seed, peers, EVERYTHING))
      : drawEarlySuccessors(seed, peers);
  },
};

/** A cluster whose servers run `old` until they restart, and `next` from then on. */
export function upgrading(old: Peer, next: Peer): Peer {
  return mixedVersions([old, next], (_server, start) => (start > 1 ? 1 : 0));
}

const upgraded = upgrading(raft, modernRaft);

/** Always runs the built-in peers, because it needs two versions. */
export const rollingUpgrade: Scenario = {
  name: 'rolling-upgrade',
  description: 'servers restart from the basic into the modern built-in Raft',
  peer: upgraded,
  planted: false,
  faults: [...faultNames(EVERYTHING), ...OPERATIONS],
  thorough: false,
  draw: (seed, peers) => adaptToPeer(upgraded, seed, drawSwarm(seed, peers, EVERYTHING)),
};
