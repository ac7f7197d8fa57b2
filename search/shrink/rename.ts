/** Renumbers and removes servers in decisions and configurations. */
import type { PeerId, PeerRequest } from '../../contract/peer.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Origin } from '../../sim/scheduler/decisions/message-pool.ts';
import { firstVoters, withBootstrap } from '../../sim/schedule/bootstrap.ts';
import { maxPermanentFailures, withLost } from '../../sim/schedule/lost-for-good.ts';
import type { Candidate, Settled } from './trial.ts';

type DecisionList = Pick<Settled, 'decisions' | 'lineage'>;

/** Renames the servers. Decisions that involve a server without a new name are dropped. */
export function renameServers(
  list: DecisionList,
  nameOf: (id: PeerId) => PeerId | undefined,
): DecisionList {
  return mapDecisions(list, (decision) => renameOne(decision, nameOf));
}

/**
 * Adapts `config` to `peers` renamed servers; `nameOf` must be injective. Voters, permanent
 * failures and clock drift follow the renaming. Permanent failures are dropped as needed to keep
 * them a minority of the voters.
 */
export function withPeers(
  config: SimulationConfig,
  peers: number,
  nameOf: (id: PeerId) => PeerId | undefined,
): SimulationConfig {
  const { bootstrap, lostForGood = [], clocks } = config;
  const ratePpm = clocks.ratePpm.length === 0 ? [] : Array.from({ length: peers }, () => 0);
  clocks.ratePpm.forEach((rate, i) => {
    const name = nameOf(i + 1);
    if (name !== undefined) ratePpm[name - 1] = rate;
  });
  const started = withBootstrap(
    { ...config, peers, clocks: { ...clocks, ratePpm } },
    bootstrap && {
      voters: namesOf(bootstrap.voters, nameOf),
      learners: namesOf(bootstrap.learners, nameOf),
    },
  );
  const voters = firstVoters(started);
  const most = maxPermanentFailures(voters.length);
  const lostVoters = namesOf(lostForGood, nameOf).filter((id) => voters.includes(id));
  const back = lostVoters.slice(most);
  return withLost(
    started,
    namesOf(lostForGood, nameOf).filter((id) => !back.includes(id)),
  );
}

/** Replaces or drops each decision, and updates the lineage to match. */
export function mapDecisions(
  { decisions, lineage }: DecisionList,
  next: (decision: Decision) => Decision | undefined,
): DecisionList {
  const now = new Map<Decision, Decision>();
  for (const decision of decisions) {
    const mapping = next(decision);
    if (mapping !== undefined) now.set(decision, mapping);
  }
  const origins = new Map<Decision, Origin>();
  for (const [decision, { cause, rank }] of lineage) {
    const to = now.get(decision);
    const by = cause === null ? null : now.get(cause);
    if (to !== undefined && by !== undefined) origins.set(to, { cause: by, rank });
  }
  return { decisions: [...now.values()], lineage: origins };
}

/** Renames the servers in one decision. Returns undefined if one of them has no new name. */
export function renameOne(
  decision: Decision,
  nameOf: (id: PeerId) => PeerId | undefined,
): Decision | undefined {
  if (decision.do === 'deliver') {
    const from = nameOf(decision.from);
    const to = nameOf(decision.to);
    return from === undefined || to === undefined ? undefined : { ...decision, from, to };
  }
  const node = nameOf(decision.node);
  if (decision.do === 'disconnect') {
    const other = nameOf(decision.other);
    // Merged servers have no connection between them.
    const isGone = node === undefined || other === undefined || node === other;
    return isGone ? undefined : { ...decision, node, other };
  }
  if (node === undefined) return undefined;
  if (decision.do !== 'ask') return { ...decision, node };
  const request = renameRequest(decision.request, nameOf);
  return request && { ...decision, node, request };
}

/** Renames the servers in a request. Returns undefined if its target or all voters are gone. */
function renameRequest(
  request: PeerRequest,
  nameOf: (id: PeerId) => PeerId | undefined,
): PeerRequest | undefined {
  if (request.type === 'read') return request;
  if (request.type === 'transfer') {
    const to = nameOf(request.to);
    return to === undefined ? undefined : { ...request, to };
  }
  const voters = namesOf(request.voters, nameOf);
  const learners = namesOf(request.learners, nameOf).filter((id) => !voters.includes(id));
  return voters.length === 0 && request.voters.length > 0
    ? undefined
    : { ...request, voters, learners };
}

/** Renames a list of servers and removes the duplicates that merging creates. */
function namesOf(
  ids: readonly PeerId[],
  nameOf: (id: PeerId) => PeerId | undefined,
): readonly PeerId[] {
  return [...new Set(ids.flatMap((id) => nameOf(id) ?? []))].toSorted((a, b) => a - b);
}

/**
 * Removes the keys of `gone` and renumbers the remaining servers. Each removed server's decisions
 * move to its value in the map, which must be a remaining server, or are dropped for NONE.
 */
export function withoutServers(run: Settled, gone: ReadonlyMap<PeerId, PeerId>): Candidate {
  const { config } = run.schedule;
  const peers = config.peers - gone.size;
  const names = new Map<PeerId, PeerId>();
  for (let id = 1; id <= config.peers; id++) if (!gone.has(id)) names.set(id, names.size + 1);
  const list = renameServers(run, (id) => names.get(gone.get(id) ?? id));
  return { base: run, ...list, config: withPeers(config, peers, (id) => names.get(id)) };
}
