/** The same decisions at servers of other names. */
import type { PeerId, PeerRequest } from '../../contract/peer.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Origin } from '../../sim/scheduler/decisions/lineage.ts';
import { firstVoters, withBootstrap } from '../../sim/schedule/bootstrap.ts';
import { mostLost, withLost } from '../../sim/schedule/lost-for-good.ts';
import type { Candidate, Failing } from './trial.ts';

type Told = Pick<Failing, 'decisions' | 'lineage'>;

/** Renames the servers; what happens at, or comes from, one without a new name is left out. */
export function renamed(told: Told, nameOf: (id: PeerId) => PeerId | undefined): Told {
  return mapped(told, (decision) => renameOne(decision, nameOf));
}

/**
 * `config` for so many servers of other names, at most one for each: who votes, who is lost for good and whose clock is wrong
 * goes by the names. Lost voters that would make up more than a minority are not lost any more.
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
  const most = mostLost(voters.length);
  const lostVoters = namesOf(lostForGood, nameOf).filter((id) => voters.includes(id));
  const back = lostVoters.slice(most);
  return withLost(
    started,
    namesOf(lostForGood, nameOf).filter((id) => !back.includes(id)),
  );
}

/** Other decisions in the place of these, or none; each message comes from what its cause has become. */
export function mapped(
  { decisions, lineage }: Told,
  next: (decision: Decision) => Decision | undefined,
): Told {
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

/** The decision at servers of other names; undefined if one of them has none. */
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
    // Two servers that have become one are not connected.
    const isGone = node === undefined || other === undefined || node === other;
    return isGone ? undefined : { ...decision, node, other };
  }
  if (node === undefined) return undefined;
  if (decision.do !== 'ask') return { ...decision, node };
  const request = renameRequest(decision.request, nameOf);
  return request && { ...decision, node, request };
}

/** The request for servers of other names; undefined if nobody is left whom it is about. */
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
  return voters.length === 0 ? undefined : { ...request, voters, learners };
}

/** Each once, as two servers may have become one. */
function namesOf(
  ids: readonly PeerId[],
  nameOf: (id: PeerId) => PeerId | undefined,
): readonly PeerId[] {
  return [...new Set(ids.flatMap((id) => nameOf(id) ?? []))].toSorted((a, b) => a - b);
}

/**
 * Fewer servers: what each of `gone` did, another one does (its value, which must stay), or nobody (NONE). The others are
 * numbered anew.
 */
export function withoutServers(failing: Failing, gone: ReadonlyMap<PeerId, PeerId>): Candidate {
  const { config } = failing.schedule;
  const peers = config.peers - gone.size;
  const names = new Map<PeerId, PeerId>();
  for (let id = 1; id <= config.peers; id++) if (!gone.has(id)) names.set(id, names.size + 1);
  const told = renamed(failing, (id) => names.get(gone.get(id) ?? id));
  return { base: failing, ...told, config: withPeers(config, peers, (id) => names.get(id)) };
}
