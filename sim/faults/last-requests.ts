/**
 * What a cluster that has recovered is asked for besides commands: to let a client read, to hand over, and to change its
 * members. A healthy cluster does all that its peer handles. What comes at a bad moment may be refused, so each request is
 * repeated until it is done.
 */
import {
  NONE,
  type PeerId,
  type PeerMessage,
  type PeerRequest,
  type Us,
} from '../../contract/index.ts';
import type { Missing } from '../check/liveness/breaches.ts';
import { leaderOf } from '../check/liveness/liveness.ts';
import { interventionEvent } from '../node/events.ts';
import type { World } from '../world/world.ts';
import { electorateOf } from '../check/quorum.ts';

const KINDS = ['read', 'transfer', 'reconfigure'] as const;

type Asked =
  /** The client that reads. */
  | { readonly kind: 'read'; readonly client: number }
  | { readonly kind: 'transfer'; readonly to: PeerId }
  | { readonly kind: 'reconfigure'; readonly voters: readonly PeerId[] };

/** What is asked for, and since when. Plain data. */
export type LastRequest = Asked & { readonly sinceUs: Us };

/** What to ask for when `last` is done; null: nothing more. Without `last`: first. */
export function requestAfter<S, M extends PeerMessage>(
  world: World<S, M>,
  last?: LastRequest,
): LastRequest | null {
  const first = last === undefined ? 0 : KINDS.indexOf(last.kind) + 1;
  for (const kind of KINDS.slice(first)) {
    const asked = world.peer.surelyHandles.includes(kind) ? choose(world, kind) : null;
    if (asked !== null) return { ...asked, sinceUs: world.nowUs };
  }
  return null;
}

function choose<S, M extends PeerMessage>(
  world: World<S, M>,
  kind: LastRequest['kind'],
): Asked | null {
  const { nodes, workload } = world;
  if (kind === 'read') return { kind, client: workload.probe('reads') };
  const leader = leaderOf(world);
  if (leader === NONE) return null;
  const { voters, learners } = nodes[leader]!.configuration;
  const others = voters.filter((id) => id !== leader);
  if (kind === 'transfer') {
    const able = others.filter((id) => nodes[id]!.up);
    const to = able.find((id) => id > leader) ?? able[0];
    return to === undefined ? null : { kind, to };
  }
  if (nodes[leader]!.durable.isOpaque) return null;
  // A voter leaves: one that is lost, if there is any. The only one gets company.
  const leaving = others.find((id) => !nodes[id]!.up) ?? others.at(-1);
  if (leaving !== undefined && voters.length > 1) {
    return { kind, voters: voters.filter((id) => id !== leaving) };
  }
  const free = nodes.find(({ id, up }) => up && !voters.includes(id) && !learners.includes(id));
  return free === undefined
    ? null
    : { kind, voters: [...voters, free.id].toSorted((a, b) => a - b) };
}

/** Asks the leader for it, for the first time or again. */
export function ask<S, M extends PeerMessage>(world: World<S, M>, asked: LastRequest): void {
  const node = leaderOf(world);
  if (asked.kind === 'read' || node === NONE) return;
  const { nowUs, nodes, queue } = world;
  const { learners } = nodes[node]!.configuration;
  const request: PeerRequest =
    asked.kind === 'transfer'
      ? { type: 'transfer', to: asked.to }
      : { type: 'reconfigure', id: `operator ${nowUs}`, voters: asked.voters, learners };
  queue.push(interventionEvent(node, nowUs, { kind: 'ask', node, request }), 0);
}

export function isDone<S, M extends PeerMessage>(
  world: World<S, M>,
  request: LastRequest,
): boolean {
  if (request.kind === 'read') return world.workload.hasAnswered(request.client);
  const leader = leaderOf(world);
  if (request.kind === 'transfer') return leader === request.to;
  if (leader === NONE) return false;
  const node = world.nodes[leader]!;
  const { voters, outgoing } = node.configurationAt(node.view.commitIndex);
  const asked = request.voters;
  return (
    outgoing.length === 0 &&
    voters.length === asked.length &&
    voters.every((id) => asked.includes(id))
  );
}

/**
 * Whether the change has added a server that campaigns under an older configuration. Without
 * PreVote, it raises its term unseen by the voters that it does not know, who win only by luck
 * (dissertation §4.2.3). A correct Raft may need many elections to get past that.
 */
export function isDisrupted<S, M extends PeerMessage>(
  world: World<S, M>,
  request: LastRequest,
): boolean {
  if (request.kind !== 'reconfigure' || leaderOf(world) !== NONE) return false;
  return request.voters.some((id) => {
    const { up, view, configuration } = world.nodes[id]!;
    const known = electorateOf(configuration);
    return (
      up &&
      view.role === 'candidate' &&
      request.voters.some((other) => other !== id && !known.includes(other))
    );
  });
}

/** What to say if it is not done by now. */
export function undone(request: LastRequest, nowUs: Us): Missing {
  const afterMs = Math.round((nowUs - request.sinceUs) / 1000);
  switch (request.kind) {
    case 'read':
      return { code: 'not-read', facts: { afterMs } };
    case 'transfer':
      return { code: 'not-handed-over', facts: { afterMs, to: request.to } };
    case 'reconfigure':
      return { code: 'not-reconfigured', facts: { afterMs, voters: request.voters } };
  }
}
