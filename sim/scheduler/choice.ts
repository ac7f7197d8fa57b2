/**
 * A choice is something that can happen next in a run, as readable plain data. This module defines
 * choices and turns them into events.
 */
import type { Us } from '../../contract/peer.ts';
import {
  disconnectEvent,
  EventKind,
  rescheduled,
  worldEvent,
  type SimEvent,
} from '../node/events.ts';
import { survivalOf, type Decision, type MessageName } from '../schedule/decision.ts';
import type { World } from '../world/world.ts';
import { snapshotEvent } from '../node/capture.ts';
import {
  applyEvent,
  writeFailureEvent,
  toInterventionEvent,
  persistEvent,
  timeoutEvent,
} from './named-events.ts';
import { messageIn } from './preconditions.ts';

export type Choice =
  | Decision
  /** A message is discarded because its receiver is down or has restarted. Timed runs only. */
  | ({ readonly do: 'discard' } & MessageName)
  /** A client sends or retries its operation. */
  | { readonly do: 'client'; readonly client: number }
  /** A fault starts or ends. `fault` is its index in `FaultInjector.faults`. */
  | { readonly do: 'fault'; readonly fault: number; readonly ends: boolean }
  /** The faults stop. */
  | { readonly do: 'heal' };

/** Reports whether a choice needs no clock, and so can be stored in a schedule. */
export function isDecision(choice: Choice): choice is Decision {
  return !['client', 'fault', 'heal', 'discard'].includes(choice.do);
}

/** The arrival of a message. */
export type Arrival = Extract<Decision, { do: 'deliver' }>;

/** A decision that involves only one server. */
export type LocalDecision = Exclude<Decision, { do: 'deliver' | 'disconnect' }>;

/**
 * Returns a key that is equal for choices of the same event. It ignores whether a delivery is a
 * duplicate, what a client proposes, and which writes survive a crash.
 */
export function choiceKey(choice: Choice): string {
  switch (choice.do) {
    case 'deliver':
    case 'discard':
      return `${choice.do} ${choice.from} ${choice.to} ${choice.kind} ${choice.nth}`;
    case 'timeout':
      return `timeout ${choice.node} ${choice.timer}`;
    case 'persist':
    case 'fail-write':
    case 'fail-disk':
    case 'apply':
    case 'snapshot':
    case 'propose':
    case 'ask':
    case 'crash':
    case 'restart':
      return `${choice.do} ${choice.node}`;
    case 'disconnect': {
      const { node, other } = choice;
      return `disconnect ${Math.min(node, other)} ${Math.max(node, other)}`;
    }
    case 'client':
      return `client ${choice.client}`;
    case 'fault':
      return `fault ${choice.fault} ${choice.ends}`;
    case 'heal':
      return 'heal';
  }
}

/**
 * Returns the event that executes `choice` at `timeUs`. The choice must be enabled (see
 * `blockedReason`). For a timeout, this also makes the timer due. The scheduler remains responsible
 * for removing the event from what is pending.
 */
export function eventForChoice(world: World, choice: Choice, timeUs: Us = world.nowUs): SimEvent {
  switch (choice.do) {
    case 'deliver':
    case 'discard': {
      const message = messageIn(world, choice, choice.do === 'deliver' && choice.again === true);
      if ('code' in message) throw new Error(`the message cannot be delivered: ${message.code}`);
      return rescheduled(message.event, timeUs);
    }
    case 'timeout': {
      const node = world.nodes[choice.node]!;
      return timeoutEvent(node, node.timers.slot(choice.timer), timeUs, choice.repeat === true);
    }
    case 'persist':
      return persistEvent(world.nodes[choice.node]!, timeUs);
    case 'fail-write':
      return writeFailureEvent(world.nodes[choice.node]!, choice.reason, timeUs);
    case 'fail-disk': {
      const { node, fault } = choice;
      return toInterventionEvent({ kind: 'fail-disk', node, fault }, timeUs);
    }
    case 'apply':
      return applyEvent(world.nodes[choice.node]!, timeUs);
    case 'snapshot':
      return snapshotEvent(world.nodes[choice.node]!, timeUs);
    case 'propose': {
      const { node, command } = choice;
      return toInterventionEvent({ kind: 'propose', node, command }, timeUs);
    }
    case 'ask': {
      const { node, request } = choice;
      return toInterventionEvent({ kind: 'ask', node, request }, timeUs);
    }
    case 'crash': {
      const { node } = choice;
      return toInterventionEvent({ kind: 'crash', node, survival: survivalOf(choice) }, timeUs);
    }
    case 'restart': {
      const { node, empty } = choice;
      return toInterventionEvent({ kind: 'boot', node, ...(empty && { empty }) }, timeUs);
    }
    case 'disconnect':
      return disconnectEvent(choice.node, choice.other, timeUs);
    case 'client': {
      const { plan } = world.workload.clients[choice.client]!;
      return worldEvent(EventKind.Client, timeUs, choice.client, plan);
    }
    case 'fault':
      return worldEvent(EventKind.Fault, timeUs, choice.fault * 2 + (choice.ends ? 1 : 0));
    case 'heal':
      return worldEvent(EventKind.Heal, timeUs, 0);
  }
}
