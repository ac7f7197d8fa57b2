/** What happens at a running server, other than messages. */
import type { DiskError, PeerMessage } from '../../contract/peer.ts';
import {
  APPLIED,
  countInput,
  countOther,
  countTimer,
  PERSISTED,
  SNAPSHOT,
} from '../coverage/count.ts';
import { electionSplit } from '../coverage/situations.ts';
import type { Envelope } from '../node/envelope.ts';
import { EventKind, failedWrite, rescheduled, type SimEvent } from '../node/events.ts';
import type { Node } from '../node/node.ts';
import type { SimulatedWorld } from './simulated-world.ts';

/** Executes any event at a running node except a message. Returns false if it was stale. */
export function happens<S, M extends PeerMessage>(
  world: SimulatedWorld<S, M>,
  node: Node<S, M>,
  event: SimEvent,
): boolean {
  switch (event.kind) {
    case EventKind.Timer: {
      const slot = event.ordinal;
      const again = node.timers.expire(slot, event.timeUs);
      if (again > 0) world.queue.push(rescheduled(event, again), node.timers.tie(slot));
      if (again !== 0) return false;
      const meaning = node.timers.meanings[slot]!;
      if (node.view.role === 'candidate' && meaning === 'election') {
        electionSplit(world.tally, node, world.nodes);
      }
      countTimer(world.tally, node, meaning);
      world.host.fireTimer(node, slot);
      return true;
    }
    case EventKind.WriteFailed:
    case EventKind.Persisted:
      // The disk has refused it since, together with an earlier one.
      if (event.ordinal <= node.disk.refusedToken) return false;
      if (event.kind === EventKind.WriteFailed) {
        world.host.writeFailed(node, event.payload as DiskError);
        return true;
      }
      countOther(world.tally, node, PERSISTED);
      world.host.persisted(node);
      return true;
    case EventKind.Applied:
      countOther(world.tally, node, APPLIED);
      world.host.services.apply(node);
      return true;
    case EventKind.SendFailed:
      countInput(world.tally, node, 'sendFailed');
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- what failed is what was sent
      world.host.sendFailed(node, event.payload as Envelope<M>);
      return true;
    default:
      countOther(world.tally, node, SNAPSHOT);
      world.host.services.compact(node, event);
      return true;
  }
}

/** The event as it happens: a write that would be durable now fails if the disk of its node refuses writes. */
export function asDiskTakesIt<M extends PeerMessage>(
  event: SimEvent<M>,
  nodes: readonly { readonly disk: { readonly refuses: DiskError | null } }[],
): SimEvent<M> {
  if (event.kind !== EventKind.Persisted) return event;
  const { refuses } = nodes[event.node]!.disk;
  return refuses === null ? event : failedWrite(event, refuses);
}
