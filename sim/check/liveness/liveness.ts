/**
 * Did the cluster recover after the faults stopped? It needs a leader and a newly committed command, which every live server
 * must have applied, except those lost for good. The cluster has the heal phase to get there. A cluster that has a leader
 * and is merely slow, because lagging servers are still catching up, gets more time.
 *
 * Sometimes the world itself prevents recovery: Raft needs a majority that is up, and election timeouts well above the time
 * for a round of messages and writes (Raft §5.6). Such a cluster is *legitimately* stuck, which is reported but is no
 * violation.
 */
import type { PeerId, Us } from '../../../contract/index.ts';
import type { NodeFacts } from '../../node/node-facts.ts';
import type { SimulationConfig } from '../../schedule/config.ts';
import { inWords, whyNobodyCanLead } from './electability.ts';
import type { Ledger } from '../ledger.ts';
import { livenessAfterHeal, type Missing, type Standing } from './breaches.ts';
import { isQuorum, membersOf } from '../quorum.ts';
import { violationOf, type Violation } from '../violation.ts';

/**
 * Once nothing fails, a cluster elects a leader and keeps it. Correct ones need up to four leaderships for that (measured in
 * 40,000 runs); without heartbeats, at least thirteen follow each other in the same time.
 */
const MOST_LEADERSHIPS = 8;

export interface LivenessReport {
  readonly verdict: 'recovered' | 'legitimately stuck' | 'stuck';
  /** Why the cluster is stuck, with the cause first; empty if it recovered. Names the live and the lost servers. */
  readonly reason: string;
  readonly violation: Violation | null;
  /** Whether everything still missing has made progress since {@link progressOf} was called. */
  readonly closing: boolean;
}

/** What the liveness check reads. */
export interface RecoveringWorld {
  readonly config: SimulationConfig;
  readonly size: number;
  readonly nowUs: Us;
  readonly ledger: Ledger;
  /** By peer id; slot 0 is a placeholder. */
  readonly nodes: readonly (NodeFacts & {
    readonly service: { readonly appliedIndex: number };
  })[];
}

/** The progress of the cluster and of each server; distinguishes slow from stuck. */
export interface Progress {
  readonly committed: number;
  /** How many leaderships there have been. */
  readonly leaderships: number;
  /** Applied indices, by peer id. */
  readonly applied: readonly number[];
  /** Last indices on disk, by peer id. */
  readonly stored: readonly number[];
}

export function progressOf(world: RecoveringWorld): Progress {
  return {
    committed: world.ledger.committedIndex,
    leaderships: world.ledger.leaders.size,
    applied: world.nodes.map((node) => node.service.appliedIndex),
    stored: world.nodes.map(storedIndex),
  };
}

/** Where the log on a disk ends; of one that the world cannot read, where the peer says that its log ends. */
function storedIndex({ durable, view }: NodeFacts): number {
  return durable.isOpaque ? view.log.lastIndex : durable.log.lastIndex;
}

/**
 * Judges the end of a run. `index` is where a server first applied the command proposed after the faults stopped, 0 if none
 * has. `earlier` is the progress one heal phase ago. `healedUs` is when the faults stopped, `aftermathUs` when their last
 * effect wears off.
 */
export function judgeLiveness(
  world: RecoveringWorld,
  index: number,
  earlier: Progress,
  healedUs: Us,
  aftermathUs: Us,
): LivenessReport {
  const { missing, closing } = whatIsMissing(world, index, earlier, healedUs);
  if (missing === null) return { verdict: 'recovered', reason: '', violation: null, closing };
  const violation = violationOf(livenessAfterHeal, leaderOf(world) || 1, missing);
  const reason = violation.message;
  const excuse = whatStandsInTheWay(world, aftermathUs);
  return excuse === null
    ? { verdict: 'stuck', reason, violation, closing }
    : {
        verdict: 'legitimately stuck',
        reason: `${excuse}; ${reason}`,
        violation: null,
        closing,
      };
}

function whatIsMissing(
  world: RecoveringWorld,
  index: number,
  earlier: Progress,
  healedUs: Us,
): Pick<LivenessReport, 'closing'> & { readonly missing: Missing | null } {
  const { nodes, ledger } = world;
  const ids = liveServers(world);
  const afterMs = Math.round((world.nowUs - healedUs) / 1000);
  const leader = leaderOf(world);
  if (leader === 0) {
    const facts = { afterMs, servers: standingsIn(world) };
    return { missing: { code: 'no-leader', facts }, closing: false };
  }
  if (index === 0) {
    // A leader commits nothing before it has replicated the tail it inherited, so growing logs count as progress too.
    const { lastIndex } = nodes[leader]!.view.log;
    const changing = ids.filter((id) => storedIndex(nodes[id]!) !== earlier.stored[id]);
    const complete = ids.filter((id) => storedIndex(nodes[id]!) >= lastIndex);
    const { configuration } = nodes[leader]!;
    const progresses = (id: PeerId): boolean => changing.includes(id) || complete.includes(id);
    const facts = { afterMs, leader, servers: standingsIn(world) };
    return {
      missing: { code: 'not-committed', facts },
      closing:
        ledger.committedIndex > earlier.committed ||
        (changing.length > 0 && isQuorum(configuration, progresses)),
    };
  }
  const { configuration } = nodes[leader]!;
  // Nobody replicates to a server outside the configuration.
  const members = membersOf(configuration);
  const behind = ids.filter(
    (id) => members.includes(id) && nodes[id]!.service.appliedIndex < index,
  );
  if (behind.length === 0) {
    const leaderships = ledger.leaders.size - earlier.leaderships;
    const isSteady = leaderships <= MOST_LEADERSHIPS;
    // An operator asks for the voters that there shall be, not for a step on the way.
    const isJoint = configuration.outgoing.length > 0;
    if (!isSteady) return lacking({ code: 'leaders-change', facts: { afterMs, leaderships } });
    if (isJoint) return lacking({ code: 'still-joint', facts: { afterMs, leader, configuration } });
    return { missing: null, closing: false };
  }
  const { committedIndex } = ledger;
  const facts = { afterMs, behind, index, committedIndex, servers: standingsIn(world) };
  return {
    missing: { code: 'not-applied', facts },
    // A long log may be fully replicated a moment before any of it is known to be committed.
    closing: behind.every((id) => {
      const node = nodes[id]!;
      return (
        node.service.appliedIndex > earlier.applied[id]! || storedIndex(node) !== earlier.stored[id]
      );
    }),
  };
}

function lacking(missing: Missing): ReturnType<typeof whatIsMissing> {
  return { missing, closing: false };
}

/** Why no Raft-like protocol could have recovered here; null if one should have. */
export function whatStandsInTheWay(world: RecoveringWorld, aftermathUs: Us): string | null {
  const { size, nowUs, nodes } = world;
  const obstacles = whyNobodyCanLead(nodes);
  if (obstacles !== null) {
    const up = nodes.filter((node) => node.up).length;
    if (2 * up <= size) return `${up} of ${size} servers are up, which is no majority`;
    return `nobody can win an election: ${obstacles.map(inWords).join('; ')}`;
  }
  const { raft, network, service, clients, healAtUs, durationUs } = world.config;
  const phaseUs = durationUs - healAtUs;
  const roundUs = longestRoundUs(world.config);
  const { electionTimeoutMinUs, electionTimeoutMaxUs, heartbeatUs } = raft;
  const neededUs = Math.max(roundUs, heartbeatUs + network.latencyMaxUs);
  if (electionTimeoutMinUs < neededUs) {
    return `election timeouts from ${electionTimeoutMinUs} us on are too short: a heartbeat, or a round of messages and writes, may take ${neededUs} us`;
  }
  if (electionTimeoutMaxUs - electionTimeoutMinUs < roundUs) {
    return `election timeouts ${electionTimeoutMinUs}..${electionTimeoutMaxUs} us lie closer together than a round of messages and writes of up to ${roundUs} us, so votes may split for ever`;
  }
  if (phaseUs < 20 * electionTimeoutMaxUs) {
    return `a heal phase of ${phaseUs} us is shorter than 20 election timeouts`;
  }
  // Half of the phase is reserved for what comes first: electing a leader, and applying a log.
  const askingUs = clients.timeoutUs + size * clients.retryUs;
  if (phaseUs < 2 * askingUs) {
    return `in a heal phase of ${phaseUs} us a client may not come to ask the leader: until it has asked every server ${askingUs} us may pass`;
  }
  if (phaseUs < 4 * service.applyMaxUs) {
    return `a heal phase of ${phaseUs} us is shorter than four times the ${service.applyMaxUs} us for which a service may apply`;
  }
  if (aftermathUs + phaseUs > nowUs) {
    return `what faults have delayed arrives as late as ${aftermathUs} us`;
  }
  return null;
}

/** How long a request and its answer may take without faults, with a write at each end. */
export function longestRoundUs({ network, disk }: SimulationConfig): Us {
  return 2 * (network.latencyMaxUs + disk.writeMaxUs);
}

/** The servers that are expected to recover. */
function liveServers({ config, size }: RecoveringWorld): PeerId[] {
  const ids = Array.from({ length: size }, (_, i) => i + 1);
  return ids.filter((id) => config.lostForGood?.includes(id) !== true);
}

/** The leader of the highest term, or 0. */
export function leaderOf(world: RecoveringWorld): number {
  let leader = 0;
  for (const id of liveServers(world)) {
    const { up, view } = world.nodes[id]!;
    const { role, term } = view;
    if (up && role === 'leader' && (leader === 0 || term > world.nodes[leader]!.view.term))
      leader = id;
  }
  return leader;
}

function standingsIn({ config, nodes }: RecoveringWorld): Standing[] {
  const { lostForGood = [] } = config;
  return nodes.slice(1).map(({ id, up, view: { role, term, votedFor, commitIndex, log } }) => {
    const { lastIndex, lastTerm } = log;
    const does = lostForGood.includes(id) ? 'lost for good' : up ? role : 'down';
    return { id, does, term, votedFor, lastIndex, lastTerm, commitIndex };
  });
}
