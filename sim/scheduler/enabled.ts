/**
 * Lists the choices that are enabled in a state. The schedulers, crash points, the exhaustive
 * search and the debugger each use a subset, and none can do anything that is not listed here (see
 * enabled.test.ts).
 */
import { DISK_ERRORS, type Command } from '../../contract/peer.ts';
import { commandOf } from '../node/clients.ts';
import { messageName } from '../node/envelope.ts';
import { EventKind } from '../node/events.ts';
import type { Node } from '../node/node.ts';
import type { Decision } from '../schedule/decision.ts';
import type { World } from '../world/world.ts';
import { isDecision, type Choice, type LocalDecision } from './choice.ts';
import { requestsOf } from './requests.ts';
import { blockedReason, blockedReasonAt } from './preconditions.ts';
import { crashOutcomes } from './survivals.ts';

/**
 * Lists all enabled choices in a fixed order: deliveries, local events, proposals, other requests,
 * crashes, write failures, disconnects, and the client, fault and heal events. It offers one new
 * command per server, and one crash per distinct resulting disk state.
 *
 * @example
 * const [first] = enabled(simulation);
 * const event = eventForChoice(simulation, first); // blockedReason(simulation, first) is null
 */
export function enabled(world: World): Choice[] {
  const command = freshCommand(world);
  const nodes = world.nodes.slice(1);
  return [
    ...arrivals(world),
    ...nodes.flatMap((node) => enabledAt(node)),
    ...nodes.map(({ id }): Decision => ({ do: 'propose', node: id, command })),
    ...nodes.flatMap(({ id: node }) =>
      world.peer.inputs
        .flatMap((type) => requestsOf(type, world, node, command))
        .map((request): Decision => ({ do: 'ask', node, request })),
    ),
    ...nodes.flatMap((node) => [...crashesOf(node), ...diskErrorsOf(node)]),
    ...disconnects(world),
    ...worldChoices(world),
  ].filter((choice) => blockedReason(world, choice) === null);
}

/** Lists only first deliveries and local events. It is cheaper than {@link enabled}. */
export function pendingDecisions(world: World): Decision[] {
  return [...arrivals(world, false), ...world.nodes.slice(1).flatMap((node) => enabledAt(node))]
    .filter(isDecision)
    .filter((decision) => blockedReason(world, decision) === null);
}

/** Lists deliveries and discards. With `repeated`, it includes duplicate deliveries. */
function arrivals({ queue, peer }: World, repeated = true): Choice[] {
  return queue.messages().flatMap(({ event, again }): Choice[] => {
    if (again && !repeated) return [];
    const name = messageName(peer, event.envelope as never);
    if (again) return [{ do: 'deliver', again: true, ...name }];
    return [
      { do: 'deliver', ...name },
      { do: 'discard', ...name },
    ];
  });
}

/** Lists a server's enabled local events: restart, timeouts, persist, apply and snapshot. */
export function enabledAt(node: Node): LocalDecision[] {
  const { id, timers } = node;
  const possible: LocalDecision[] = [
    { do: 'restart', node: id },
    ...timers.names.map((timer) => timeoutOf(node, timer)),
    { do: 'persist', node: id },
    { do: 'apply', node: id },
    { do: 'snapshot', node: id },
  ];
  return possible.filter((decision) => blockedReasonAt(node, decision) === null);
}

/** Returns the decision that fires a timer. A tick timer fires until something happens. */
export function timeoutOf(
  { id: node, timers }: Node,
  timer: string,
): Extract<Decision, { do: 'timeout' }> {
  const decision = { do: 'timeout', node, timer } as const;
  return timers.meaningOf(timer) === 'tick' ? { ...decision, repeat: true } : decision;
}

/** Lists one crash of the server for each distinct resulting disk state. */
export function crashesOf({ id, disk }: Node): LocalDecision[] {
  if (disk.pendingWrites === 0 && !disk.hasFiles)
    return [{ do: 'crash', node: id, writes: 0, torn: null }];
  return crashOutcomes(disk).different.map(({ survival }): LocalDecision => {
    return { do: 'crash', node: id, ...survival };
  });
}

/** Lists the ways in which the server's pending writes can fail. */
export function diskErrorsOf({ id, disk }: Node): LocalDecision[] {
  if (disk.pendingWrites === 0) return [];
  return DISK_ERRORS.map((reason): LocalDecision => ({ do: 'fail-write', node: id, reason }));
}

/** Every connection that can break. */
export function disconnects(world: World): Decision[] {
  if (world.network.connections === null) return [];
  const ids = world.nodes.slice(1).map(({ id }) => id);
  return ids
    .flatMap((node) =>
      ids.slice(node).map((other): Decision => ({ do: 'disconnect', node, other })),
    )
    .filter((decision) => blockedReason(world, decision) === null);
}

/** Lists the queued client and fault events, earliest first, and then the heal. */
function worldChoices({ queue, workload }: World): Choice[] {
  const choices = queue.pending().flatMap(({ kind, ordinal, payload }): Choice[] => {
    if (kind === EventKind.Client) {
      const isCurrent = payload === workload.clients[ordinal]!.plan;
      return isCurrent ? [{ do: 'client', client: ordinal }] : [];
    }
    if (kind !== EventKind.Fault) return [];
    return [{ do: 'fault', fault: ordinal >> 1, ends: (ordinal & 1) === 1 }];
  });
  return [...choices, { do: 'heal' }];
}

/** Returns the next command of client 1 that is in no log. */
function freshCommand({ nodes, workload }: World): Command {
  let newest = commandOf(1, workload.clients[0]?.sequence ?? 0);
  for (const { memory, disk } of nodes) {
    for (const { entries } of [memory, disk.log]) {
      for (const { command } of entries) {
        if (typeof command === 'number' && command > newest && command < commandOf(2, 0)) {
          newest = command;
        }
      }
    }
  }
  return newest + 1;
}
