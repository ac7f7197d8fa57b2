/** The preconditions of choices. All schedulers and tools use this one definition. */
import { NONE } from '../../contract/peer.ts';
import { ANY_INCARNATION, EventKind } from '../node/events.ts';
import type { Node } from '../node/node.ts';
import { decisionNode, type Decision, type MessageName } from '../schedule/decision.ts';
import type { World } from '../world/world.ts';
import type { Choice } from './choice.ts';
import { leaseBefore } from './leases.ts';
import { canCapture } from '../node/capture.ts';
import type { PendingMessage, Reason } from '../world/scheduler.ts';
import { mayFailDisk } from '../world/failing-disk.ts';
import { mayEmptyDisk, predatesDisk } from '../world/empty-disk.ts';

/** Finds a message by name, or returns the reason why it cannot arrive. */
export type FindMessage = (name: MessageName, again: boolean) => PendingMessage | Reason;

/** Finds a message by name in the run's scheduler. */
export function messageIn(
  { queue, peer }: World,
  name: MessageName,
  again: boolean,
): PendingMessage | Reason {
  return queue.find(name, again, peer.messageKinds.indexOf(name.kind));
}

/**
 * Returns the reason why `choice` cannot happen now, or null if it is enabled. `find` replaces the
 * lookup of messages by name.
 *
 * @example
 * blockedReason(simulation, { do: 'persist', node: 2 }); // { code: 'no-write', node: 2 }
 */
export function blockedReason(
  world: World,
  choice: Choice,
  find: FindMessage = (name, again) => messageIn(world, name, again),
): Reason | null {
  switch (choice.do) {
    case 'client':
      return hasTurn(world, choice.client) ? null : { code: 'no-turn', client: choice.client };
    case 'fault':
      return isDue(world, choice) ? null : { code: 'no-fault', fault: choice.fault };
    case 'heal':
      return canHeal(world) ? null : { code: 'no-heal' };
    case 'discard':
      return checkDiscard(world, find(choice, false));
    default:
      return checkDecision(world, choice, find);
  }
}

function checkDecision(world: World, decision: Decision, find: FindMessage): Reason | null {
  const { nodes, network, peer } = world;
  const place = decisionNode(decision);
  const node = nodes[place];
  if (node === undefined || place === NONE) return { code: 'no-server', node: place };
  if (decision.do === 'disconnect') return checkDisconnect(world, decision);
  if (decision.do === 'ask' && !peer.inputs.includes(decision.request.type)) {
    return { code: 'not-handled', input: decision.request.type };
  }
  if (decision.do === 'fail-write' && !peer.inputs.includes('writeFailed')) {
    return { code: 'not-handled', input: 'writeFailed' };
  }
  if (decision.do === 'fail-disk' && !mayFailDisk(world, place, decision.fault)) {
    return { code: 'disk-spared', node: place };
  }
  if (decision.do === 'restart' && decision.empty === true && !mayEmptyDisk(world, place)) {
    return { code: 'not-removed', node: place };
  }
  if (peer.adapterTraits?.restarts === false && ['crash', 'restart'].includes(decision.do)) {
    return 'empty' in decision && decision.empty === true ? null : { code: 'never-restarts' };
  }
  const reason = blockedReasonAt(node, decision);
  if (reason !== null || decision.do !== 'deliver') return reason;
  const message = find(decision, decision.again === true);
  if ('code' in message) return message;
  if (message.again && peer.adapterTraits?.http) return { code: 'arrived' };
  const { envelope } = message.event;
  const inFlight = network.connections?.inFlight;
  if (inFlight?.isNext(envelope!) === false) {
    return { code: inFlight.has(envelope!) ? 'behind-another' : 'not-on-its-way' };
  }
  const isMeant = isForIncarnation(message, node) && !predatesDisk(nodes, envelope!);
  return isMeant ? null : { code: 'earlier-incarnation', node: place };
}

/** An unused connection cannot break, because that would have no observable effect. */
function checkDisconnect(
  { nodes, network }: World,
  { node, other }: Extract<Decision, { do: 'disconnect' }>,
): Reason | null {
  if (nodes[other] === undefined || other === NONE) return { code: 'no-server', node: other };
  const pausedEnd = [node, other].find((end) => nodes[end]!.paused);
  if (pausedEnd !== undefined) return { code: 'paused', node: pausedEnd };
  const isUsed = network.connections?.inFlight.isUsed(node, other) === true;
  return isUsed ? null : { code: 'not-connected', node, other };
}

/** Checks only the preconditions that depend on the server's own state. */
export function blockedReasonAt(
  node: Node,
  decision: Exclude<Decision, { do: 'disconnect' }>,
): Reason | null {
  const { id, up, paused, timers, disk, service } = node;
  if (decision.do === 'restart') return up ? { code: 'up', node: id } : null;
  if (decision.do === 'fail-disk') return null;
  if (!up) return { code: 'down', node: id };
  if (decision.do === 'crash') return null;
  if (paused) return { code: 'paused', node: id };
  if (node.blockedOn !== 0) return decision.do === 'persist' ? null : { code: 'blocked', node: id };
  const timed = decision.do === 'timeout' ? timers.names.indexOf(decision.timer) : -1;
  const lease = leaseBefore(node, timed);
  if (lease >= 0) return { code: 'lease-over', node: id, timer: timers.names[lease]! };
  switch (decision.do) {
    case 'timeout': {
      const { timer } = decision;
      const slot = timers.names.indexOf(timer);
      const runs = slot >= 0 && timers.isRunning(slot);
      return runs ? null : { code: 'timer-stopped', node: id, timer };
    }
    case 'persist':
    case 'fail-write':
      if (disk.oldestToken === 0) return { code: 'no-write', node: id };
      return decision.do === 'persist' && disk.refuses !== null
        ? { code: 'refuses-writes', node: id }
        : null;
    case 'apply':
      return service.busy ? null : { code: 'idle', node: id };
    case 'snapshot':
      return canCapture(node) ? null : { code: 'nothing-new', node: id };
    case 'deliver':
    case 'propose':
    case 'ask':
      return null;
  }
}

/** Whether the receiver is the incarnation that a message is meant for. */
function isForIncarnation(
  { event }: PendingMessage,
  { incarnation }: { readonly incarnation: number },
): boolean {
  return event.incarnation === ANY_INCARNATION || event.incarnation === incarnation;
}

function checkDiscard(
  { nodes, queue, network }: World,
  message: PendingMessage | Reason,
): Reason | null {
  if ('code' in message) return message;
  // In an untimed run a message waits until it is deliverable. On a connection it waits for a
  // break.
  if (!queue.timed || network.connections !== null) return { code: 'not-on-its-way' };
  const node = nodes[message.event.node]!;
  return node.up && isForIncarnation(message, node) ? { code: 'heard' } : null;
}

function hasTurn({ queue, workload }: World, client: number): boolean {
  const plan = workload.clients[client]?.plan;
  return queue
    .pending()
    .some(
      ({ kind, ordinal, payload }) =>
        kind === EventKind.Client && ordinal === client && payload === plan,
    );
}

function isDue(
  { queue, healed, injector }: World,
  { fault, ends }: { readonly fault: number; readonly ends: boolean },
): boolean {
  if (healed || (ends && !injector.isActive(fault))) return false;
  const code = fault * 2 + (ends ? 1 : 0);
  return queue.pending().some(({ kind, ordinal }) => kind === EventKind.Fault && ordinal === code);
}

function canHeal({ healed, config }: World): boolean {
  return !healed && config.healAtUs < config.durationUs;
}
