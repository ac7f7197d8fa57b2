/** What can happen next in a state: decisions, with the numbers of messages in place of their names. */
import type { PeerId, PeerMessage } from '../../contract/peer.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { crashesOf, diskErrorsOf, enabledAt } from '../../sim/scheduler/enabled.ts';
import { commandOf, requestOf } from '../../sim/node/clients.ts';
import { leaseBefore } from '../../sim/scheduler/leases.ts';
import type { Node } from '../../sim/node/node.ts';
import type { Timers } from '../../sim/node/timers.ts';
import { connectionMoves } from './connections.ts';
import type { SearchOptions } from './options.ts';
import type { State, Travelling } from './state.ts';

export type Move =
  | { readonly do: 'deliver'; readonly message: number; readonly again: boolean }
  | Exclude<Decision, { readonly do: 'deliver' }>;

export interface MoveOptions extends SearchOptions {
  /** Whether clients read as well; a read counts as a proposal. Default: no. */
  readonly reads?: boolean;
  /** Whether disks refuse writes, which counts as a crash. Default: no. */
  readonly diskErrors?: boolean;
}

/** All commands of a search come from one client. */
const CLIENT = 1;

/** Whether the move is an election timeout, which has a bound of its own. */
export function isElection(move: Move, { timers }: { readonly timers: Timers }): boolean {
  return move.do === 'timeout' && timers.meaningOf(move.timer) === 'election';
}

/** All moves of a state, in a fixed order. `nodes` are its servers from n1 on, `messageAt` knows messages by number. */
export function movesOf<S, M extends PeerMessage>(
  state: State,
  nodes: readonly Node<S, M>[],
  messageAt: (number: number) => Travelling<M>,
  options: MoveOptions,
  isConnected = false,
): Move[] {
  const { promptAtOnce = true, interchangeable = true, duplicates = false } = options;
  if (promptAtOnce) {
    for (const node of nodes) {
      const { timers } = node;
      const slot = timers.names.findIndex((_, i) => timers.isRunning(i) && timers.isPrompt(i));
      if (slot >= 0) return [{ do: 'timeout', node: node.id, timer: timers.names[slot]! }];
    }
  }
  // Servers at which nothing has happened yet are interchangeable: the next one represents them.
  const reach = interchangeable ? state.touched + 1 : nodes.length;
  const moves: Move[] = [];
  const arrivals = (numbers: readonly number[], again: boolean): void => {
    numbers.forEach((message, i) => {
      const { to } = messageAt(message);
      // One message represents all equal ones.
      if (message === numbers[i - 1] || to > reach || !isFree(nodes[to - 1]!)) return;
      moves.push({ do: 'deliver', message, again });
    });
  };
  if (isConnected) moves.push(...connectionMoves(state, nodes, messageAt, reach));
  else arrivals(state.messages, false);
  if (duplicates && !isConnected)
    arrivals(
      state.arrived.filter((each) => !state.messages.includes(each)),
      true,
    );
  for (const node of nodes) if (node.id <= reach) localMoves(moves, state, node, options);
  return moves;
}

/** Whether a server can hear of anything: it is up, and no lease is over that has yet to fire. */
function isFree<S, M extends PeerMessage>(node: Node<S, M>): boolean {
  return node.up && leaseBefore(node) < 0;
}

function localMoves<S, M extends PeerMessage>(
  moves: Move[],
  state: State,
  node: Node<S, M>,
  {
    crashes,
    proposals,
    timeouts,
    snapshots = false,
    reads = false,
    diskErrors = false,
  }: MoveOptions,
): void {
  for (const move of enabledAt(node)) {
    if (move.do === 'snapshot' && !snapshots) continue;
    if (!isElection(move, node) || state.timeouts < timeouts) moves.push(move);
  }
  if (!node.up) return;
  if (state.proposals < proposals && isFree(node)) {
    const command = commandOf(CLIENT, state.proposals + 1);
    moves.push({ do: 'propose', node: node.id, command });
    if (reads) {
      const id = requestOf(command);
      moves.push({ do: 'ask', node: node.id, request: { type: 'read', id } });
    }
  }
  if (state.crashes >= crashes) return;
  moves.push(...crashesOf(node));
  if (diskErrors) moves.push(...diskErrorsOf(node));
}

/** The server at which a move takes place; of two, the one named first. */
export function placeOfMove<M extends PeerMessage>(
  move: Move,
  messageAt: (number: number) => Travelling<M>,
): PeerId {
  return move.do === 'deliver' ? messageAt(move.message).to : move.node;
}
