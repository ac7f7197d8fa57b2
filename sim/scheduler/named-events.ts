/**
 * Creates the events of untimed runs. Each is built from the node's state at the moment when it is
 * chosen. The caller must first check that it is enabled.
 */
import type { DiskError, Us } from '../../contract/peer.ts';
import {
  EventKind,
  failedWrite,
  interventionEvent,
  nodeEvent,
  REPEATED_TICKS,
  type SimEvent,
} from '../node/events.ts';
import { leaseBefore } from './leases.ts';
import { interventionNode, type Intervention } from '../world/interventions.ts';
import type { Node } from '../node/node.ts';

/**
 * Makes a running timer due, and returns the event that fires it. With `repeats`, a tick timer fires
 * until something happens.
 */
export function timeoutEvent(node: Node, slot: number, timeUs: Us, repeats = true): SimEvent {
  node.timers.makeDue(slot, timeUs);
  const ticks = repeats && node.timers.isTick(slot) ? REPEATED_TICKS : null;
  return nodeEvent(node, EventKind.Timer, timeUs, slot, ticks);
}

/** Returns the expiry of a lease that must precede an immediate write or apply, or null. */
export function leaseEndBefore(
  nodes: readonly Node[],
  { kind, node: id }: SimEvent,
  timeUs: Us,
): SimEvent | null {
  if (kind !== EventKind.Persisted && kind !== EventKind.Applied) return null;
  const node = nodes[id]!;
  const slot = node.blockedOn === 0 ? leaseBefore(node) : -1;
  return slot < 0 ? null : timeoutEvent(node, slot, timeUs);
}

/** Returns the event that completes the node's oldest pending write. */
export function persistEvent(node: Node, timeUs: Us): SimEvent {
  return nodeEvent(node, EventKind.Persisted, timeUs, node.disk.oldestToken);
}

/** Returns the event that fails all of the node's pending writes. */
export function writeFailureEvent(node: Node, reason: DiskError, timeUs: Us): SimEvent {
  return failedWrite(persistEvent(node, timeUs), reason);
}

/** Returns the event in which the node's service applies its queued work. */
export function applyEvent(node: Node, timeUs: Us): SimEvent {
  return nodeEvent(node, EventKind.Applied, timeUs, 0);
}

/** Returns the event that executes an intervention. */
export function toInterventionEvent(action: Intervention, timeUs: Us): SimEvent {
  return interventionEvent(interventionNode(action), timeUs, action);
}
