/**
 * Who could win an election, by the rules of Raft, among the servers that are up. A configuration that is still being
 * replaced may need more servers than a majority of the cluster: then a few crashes leave nobody who can lead, and no
 * protocol like Raft recovers.
 */
import type { PeerId } from '../../../contract/index.ts';
import type { LogImage } from '../../node/log-image.ts';
import type { NodeFacts } from '../../node/node-facts.ts';
import { peerName } from '../explain.ts';
import { electorateOf, isQuorum } from '../quorum.ts';

/** Why a server that is up cannot win. */
export interface Obstacle {
  readonly candidate: PeerId;
  /** Whether it has no vote itself, so that it does not stand for election. */
  readonly isNoVoter: boolean;
  /** The voters that it cannot win over: they are down, it does not reach them, or their logs are newer (Raft §5.4.1). */
  readonly down: readonly PeerId[];
  readonly cutOff: readonly PeerId[];
  readonly newer: readonly PeerId[];
}

/**
 * What keeps each server that is up from winning; null if one of them can win. `nodes` has a placeholder in slot 0. `reach` says
 * whether two servers can talk to each other.
 */
export function whyNobodyCanLead(
  nodes: readonly NodeFacts[],
  reach: (a: PeerId, b: PeerId) => boolean = () => true,
): readonly Obstacle[] | null {
  const obstacles: Obstacle[] = [];
  for (const node of nodes.slice(1).filter(({ up }) => up)) {
    const voters = electorateOf(node.configuration);
    const down = voters.filter((id) => !nodes[id]!.up);
    const cutOff = voters.filter((id) => nodes[id]!.up && id !== node.id && !reach(node.id, id));
    const refusing = [...down, ...cutOff];
    const newer = voters.filter(
      (id) => !refusing.includes(id) && isNewer(nodes[id]!.memory, node.memory),
    );
    refusing.push(...newer);
    const isNoVoter = !mayStand(node);
    if (!isNoVoter && isQuorum(node.configuration, (id) => !refusing.includes(id))) return null;
    obstacles.push({ candidate: node.id, isNoVoter, down, cutOff, newer });
  }
  return obstacles;
}

function isNewer(a: LogImage, b: LogImage): boolean {
  return a.lastTerm > b.lastTerm || (a.lastTerm === b.lastTerm && a.lastIndex > b.lastIndex);
}

/** Whoever a change removes may have to lead until the change is committed (Ongaro's dissertation, §4.2.2). */
function mayStand(node: NodeFacts): boolean {
  const configurations = [node.configuration, node.configurationAt(node.view.commitIndex)];
  return configurations.some((each) => electorateOf(each).includes(node.id));
}

/** `n1 needs n2 (down) and n3 (newer log)` */
export function inWords({ candidate, isNoVoter, down, cutOff, newer }: Obstacle): string {
  if (isNoVoter) return `${peerName(candidate)} has no vote`;
  const needed = [
    ...down.map((id) => `${peerName(id)} (down)`),
    ...cutOff.map((id) => `${peerName(id)} (cut off)`),
    ...newer.map((id) => `${peerName(id)} (newer log)`),
  ];
  return `${peerName(candidate)} needs ${needed.join(' and ')}`;
}
