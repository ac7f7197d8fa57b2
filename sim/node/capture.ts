/** Makes a service take a snapshot at a moment that a scheduler or the recovery chooses. */
import type { Us } from '../../contract/peer.ts';
import { EventKind, nodeEvent, type SimEvent } from './events.ts';
import type { Node } from './node.ts';

/** Whether the service of a node has applied anything since its last snapshot, or was asked. */
export function canCapture(node: Node): boolean {
  return node.service.isSnapshotWanted || node.service.appliedIndex > node.disk.log.snapshotIndex;
}

/** Returns the event in which the node's service takes a snapshot. */
export function snapshotEvent(node: Node, timeUs: Us): SimEvent {
  return nodeEvent(node, EventKind.Compact, timeUs, node.service.appliedIndex, null);
}
