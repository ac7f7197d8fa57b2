/** Enumerates the moves of a state. A move is a decision with interned message numbers. */
import type { PeerId, PeerMessage, PeerView } from '../../contract/peer.ts';
import type { InFlight } from '../../sim/network/in-flight.ts';
import { commandOf, requestOf } from '../../sim/node/clients.ts';
import type { Envelope } from '../../sim/node/envelope.ts';
import type { Node } from '../../sim/node/node.ts';
import type { Timers } from '../../sim/node/timers.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import { crashesOf, diskErrorsOf, enabledAt } from '../../sim/scheduler/enabled.ts';
import { leaseBefore } from '../../sim/scheduler/leases.ts';
import type { SearchOptions } from './options.ts';
import type { State, InFlightMessage } from './state.ts';

export type Move =
  | { readonly do: 'deliver'; readonly message: number; readonly again: boolean }
  | Exclude<Decision, { readonly do: 'deliver' }>;

export interface MoveOptions extends SearchOptions {
  /** Whether clients also read. A read counts as a proposal. Default: false. */
  readonly reads?: boolean;
  /** Whether writes can fail. A failed write counts as a crash. Default: false. */
  readonly diskErrors?: boolean;
}

/** All commands of a search come from one client. */
const CLIENT = 1;

/** Whether a move that `node` is about to make is an election timeout, which has its own bound. */
export function isElection(
  move: Move,
  { timers, view }: { readonly timers: Timers; readonly view: PeerView },
): boolean {
  const meaning = move.do === 'timeout' ? timers.meaningOf(move.timer) : null;
  return meaning === 'election' || (meaning === 'tick' && view.role !== 'leader');
}

/**
 * Returns all moves of a state in a fixed order. `nodes` lists its servers starting with n1, and
 * `messageAt` looks up an interned message.
 */
export function enabledMoves<S, M extends PeerMessage>(
  state: State,
  nodes: readonly Node<S, M>[],
  messageAt: (number: number) => InFlightMessage<M>,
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
  // Servers at which nothing has happened yet are interchangeable, so try only the first.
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

/** Whether a server can take input: it is up and has no expired lease timer waiting to fire. */
function isFree(node: Node): boolean {
  return node.up && leaseBefore(node) < 0;
}

function localMoves(
  moves: Move[],
  state: State,
  node: Node,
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
    if (move.do === 'snapshot' && !snapshots && !node.service.isSnapshotWanted) continue;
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

/** Returns the server at which a move happens, or the first if it involves two. */
export function serverOfMove<M extends PeerMessage>(
  move: Move,
  messageAt: (number: number) => InFlightMessage<M>,
): PeerId {
  return move.do === 'deliver' ? messageAt(move.message).to : move.node;
}

/**
 * With connections, a state lists the in-flight and last delivered messages link by link, in order.
 * A move can then affect every server, because a restart notifies all connected servers.
 */
type Carried = Pick<State, 'messages' | 'arrived'>;

/** Loads the messages of a state into the connections. Returns those in flight, in order. */
export function load<M extends PeerMessage>(
  inFlight: InFlight,
  { messages, arrived }: Carried,
  known: { at(number: number): InFlightMessage<M> },
): readonly Envelope<M>[] {
  // Negative numbers cannot collide with those of messages sent later.
  let name = 0;
  const envelopeOf = (number: number): Envelope<M> => ({
    ...known.at(number),
    nth: 0,
    number: --name,
  });
  const onTheWay = messages.map(envelopeOf);
  inFlight.load(onTheWay, arrived.map(envelopeOf));
  return onTheWay;
}

/** Returns the messages that the connections currently hold. */
export function carriedBy<M extends PeerMessage>(
  inFlight: InFlight,
  numberOf: (message: InFlightMessage<M>) => number,
): Carried {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- what arrives is what this peer sent
  const numbersOf = (all: readonly Envelope[]): number[] => (all as Envelope<M>[]).map(numberOf);
  return { messages: numbersOf(inFlight.onTheWay), arrived: numbersOf(inFlight.arrived) };
}

/**
 * Returns the moves that deliver the next message of a link or break a connection. Servers with an
 * id above `reach` are skipped.
 */
function connectionMoves<M extends PeerMessage>(
  { messages, arrived }: Carried,
  nodes: readonly { readonly up: boolean }[],
  messageAt: (number: number) => InFlightMessage<M>,
  reach: PeerId,
): Move[] {
  const moves: Move[] = [];
  const links = new Set<string>();
  for (const message of messages) {
    const { from, to } = messageAt(message);
    const link = `${from} ${to}`;
    if (links.has(link)) continue;
    links.add(link);
    if (to <= reach && nodes[to - 1]!.up) moves.push({ do: 'deliver', message, again: false });
  }
  const pairs = new Set<string>();
  for (const message of [...messages, ...arrived]) {
    const { from, to } = messageAt(message);
    const [node, other] = from < to ? [from, to] : [to, from];
    const pair = `${node} ${other}`;
    if (other > reach || pairs.has(pair)) continue;
    pairs.add(pair);
    moves.push({ do: 'disconnect', node, other });
  }
  return moves;
}
