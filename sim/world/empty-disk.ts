/**
 * Replacing the disk of a removed server, so that it can be added again under its old id.
 *
 * Raft tolerates no loss of durable state at a server that may still count. An operator must wait
 * until no quorum can include the old server, and the new one must not get its messages.
 */
import type { Configuration, PeerId, PeerMessage } from '../../contract/peer.ts';
import { Revealed } from '../check/ledger.ts';
import { isQuorum, membersOf } from '../check/quorum.ts';
import { LogImage } from '../node/log-image.ts';
import type { Node, OpenRequest } from '../node/node.ts';
import type { World } from './world.ts';
import type { Envelope } from '../node/envelope.ts';

/**
 * Whether the disk of server `id` may be replaced by an empty one now. Every other server must know
 * that its removal is committed. While it catches up it passes through old configurations, so it
 * must never have been a quorum by itself, and a run replaces at most one disk.
 */
export function mayEmptyDisk<S, M extends PeerMessage>(world: World<S, M>, id: PeerId): boolean {
  const { nodes, peer, ledger } = world;
  const node = nodes[id]!;
  if (!peer.inputs.includes('reconfigure') || node.design['unique-ids']) {
    return false;
  }
  if (node.disk.isOpaque || nodes.some(({ firstMessage }) => firstMessage > 0)) return false;
  const past = [node.config.bootstrap, ...ledger.configurations.map((each) => each.configuration)];
  if (past.some((each) => isQuorum(each, (voter) => voter === id, node.design.quorums?.commit)))
    return false;
  if (!past.some((each) => membersOf(each).includes(id))) return false;
  return nodes.every((other) => other.id === 0 || other === node || hasForgotten(other, id));
}

function hasForgotten<S, M extends PeerMessage>(node: Node<S, M>, id: PeerId): boolean {
  const { view, disk, held } = node;
  const omits = (each: Configuration | null): boolean =>
    each !== null && !membersOf(each).includes(id);
  if (!omits(view.configuration ?? node.configuration)) return false;
  if (held.some(({ to }) => to === id)) return false;
  // A crash can return the server to its disk, and a truncation to its commit index.
  const lastIndex = Math.max(view.log.lastIndex, disk.log.lastIndex);
  for (let index = view.lastApplied; index <= lastIndex; index++) {
    if (!omits(node.configurationAt(index)) || !omits(disk.log.configurationAt(index)))
      return false;
  }
  return true;
}

/**
 * A leader may let a server catch up before any configuration has it (dissertation §4.2.1), and then relies on
 * its log. Seeds keep their runs, so that disk may still be emptied, and a later violation is excused.
 */
function countsOnJoiner<S, M extends PeerMessage>(
  { up, view, open }: Node<S, M>,
  id: PeerId,
): boolean {
  const isAdding = ({ wanted, sinceStep }: OpenRequest): boolean =>
    wanted !== undefined && sinceStep < Infinity && membersOf(wanted).includes(id);
  return up && (view.progress?.[id]?.matchIndex ?? 0) > 0 && open.some(isAdding);
}

/** Empties the disk of a server that is down. Check {@link mayEmptyDisk} first. */
export function emptyDisk<S, M extends PeerMessage>(world: World<S, M>, node: Node<S, M>): void {
  if (world.nodes.some((other) => other.id > 0 && countsOnJoiner(other, node.id)))
    world.ledger.emptiedJoiner = node.id;
  node.disk = node.disk.replacement();
  node.memory.copyFrom(new LogImage());
  node.firstMessage = world.network.sent;
  world.ledger.revealed[node.id] = new Revealed();
}

/** Whether a message was sent before the disk of its sender or its receiver was replaced. */
export function predatesDisk(
  nodes: readonly { readonly firstMessage: number }[],
  { from, to, number }: Envelope,
): boolean {
  return number < nodes[from]!.firstMessage || number < nodes[to]!.firstMessage;
}
