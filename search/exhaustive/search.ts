/**
 * Breadth-first search over all orders of decisions up to a depth. The first violation found has
 * the fewest possible decisions; if none is found, none exists within the bounds.
 *
 * Each state is expanded once, when it is first reached and so has the most decisions left. Message
 * loss needs no decision, because a message need not be delivered. This makes two reductions sound:
 * equal states are merged, and a move that changes neither a server nor the ledger and sends
 * nothing is skipped, because it enables nothing new.
 */
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import type { CheckResult } from '../../sim/check/invariants/catalogue.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import { ANY_INCARNATION } from '../../sim/node/events.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { withTripwires } from '../../sim/peer/purity-guard.ts';
import { runSchedule } from '../../sim/run.ts';
import { withRules, type SimulationConfig } from '../../sim/schedule/config.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { decisionsOf } from '../../sim/scheduler/decisions/decision-scheduler.ts';
import type { Sent } from '../../sim/scheduler/decisions/message-pool.ts';
import { simulate } from '../../sim/simulate.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import { Engine } from './engine.ts';
import { enabledMoves, type Move, type MoveOptions } from './moves.ts';
import type { SearchOptions } from './options.ts';
import {
  keyOf,
  stateOf,
  GONE,
  messageText,
  PRESENT,
  type State,
  type InFlightMessage,
} from './state.ts';
import { readQuorum } from '../../sim/check/invariants/reads.ts';

export interface SearchResult {
  /** `exhausted`: no path within the bounds has a violation. `limit`: `maxStates` was reached. */
  readonly verdict: 'violation' | 'exhausted' | 'limit';
  /** Distinct states, including the initial one. */
  readonly states: number;
  /** Moves tried. */
  readonly transitions: number;
  /** The number of decisions up to which every path was tried. */
  readonly deepest: number;
  /** The number of new states at each depth. */
  readonly levels: readonly number[];
  /** A shortest path to a violation. */
  readonly schedule?: Schedule | undefined;
  readonly violation?: Violation | undefined;
}

/** The progress of a search. */
export interface SearchProgress {
  readonly states: number;
  readonly transitions: number;
  /** The number of decisions up to which every path has been tried. */
  readonly depth: number;
  readonly levels: readonly number[];
  /** Whether a leader was elected, and an entry committed, in any state. */
  readonly elected: boolean;
  readonly committed: boolean;
}

/** States expanded between two reports of progress. */
const BATCH = 500;

export class ExhaustiveSearch<S, M extends PeerMessage> {
  /** Null until the search has finished. */
  result: SearchResult | null = null;
  private readonly peer: Peer<S, M>;
  private readonly config: SimulationConfig;
  private readonly options: MoveOptions;
  private readonly scenario: string;
  private readonly engine: Engine<S, M>;
  private readonly seen = new Set<string>();
  /** For each state, in the order of discovery, these arrays hold its predecessor and the move from there. */
  private readonly keys: string[] = [];
  private readonly parents: number[] = [];
  private readonly moves: (Move | null)[] = [];
  /** The number of new states at each depth, including the incomplete one. */
  private readonly levels: number[] = [1];
  private transitions = 0;
  /** The depth of the states being expanded, in decisions. */
  private depth = 0;
  /** The next state to expand, and the first one of the next depth. */
  private next = 0;
  private levelEnd = 1;

  /** `scenario` names the peer in the schedule of a violation. */
  constructor(
    peer: Peer<S, M>,
    given: SimulationConfig,
    options: SearchOptions,
    scenario = peer.name,
  ) {
    const { inputs } = completePeer(peer);
    // The vector clocks of Read Quorum triple the states, so it must be asked for by name.
    const skipsRule = inputs.includes('read') && given.with?.includes(readQuorum.name) !== true;
    const config = skipsRule ? withRules(given, { without: [readQuorum.name] }) : given;
    this.peer = peer;
    this.config = config;
    // Voters and learners are not interchangeable.
    const interchangeable = options.interchangeable !== false && config.bootstrap === undefined;
    this.options = {
      ...options,
      interchangeable,
      reads: inputs.includes('read'),
      diskErrors: inputs.includes('writeFailed'),
    };
    this.scenario = scenario;
    this.engine = new Engine(peer, config, this.options);
    const { state, violation } = this.engine.initial();
    this.add(keyOf(state), -1, null);
    if (violation !== null) this.reportViolation([], violation);
  }

  get progress(): SearchProgress {
    const { keys, transitions, depth, levels } = this;
    return { states: keys.length, transitions, depth, levels, ...this.engine.reached };
  }

  /** The status of every check, over all moves so far. */
  checks(): readonly CheckResult[] {
    return this.engine.checks();
  }

  /** Expands one batch of states. */
  advance(): void {
    withTripwires(() => {
      for (let i = 0; i < BATCH && this.result === null; i++) this.step();
    });
  }

  private step(): void {
    const { keys, options } = this;
    if (this.next === this.levelEnd) {
      this.depth++;
      this.levelEnd = keys.length;
    }
    if (this.next === keys.length || this.depth >= options.depth) {
      this.end('exhausted', options.depth);
    } else if (keys.length >= options.maxStates) {
      this.end('limit', this.depth);
    } else {
      this.expand(this.next++);
    }
  }

  private expand(from: number): void {
    const { engine, options } = this;
    const state = stateOf(this.keys[from]!);
    const nodes = state.nodes.map((number) => engine.nodes.at(number));
    const messageAt = (number: number): InFlightMessage<M> => engine.messages.at(number);
    for (const move of enabledMoves(state, nodes, messageAt, options, engine.isConnected)) {
      this.transitions++;
      const { state: after, violation } = engine.after(state, move);
      if (violation !== null) return this.reportViolation([...this.pathTo(from), move], violation);
      // On a connection, even a delivery without effect unblocks the next message.
      if (!engine.isConnected && hasNoEffect(state, after)) continue;
      const key = keyOf(after);
      if (!this.seen.has(key)) this.add(key, from, move);
    }
  }

  private add(key: string, parent: number, move: Move | null): void {
    this.seen.add(key);
    this.keys.push(key);
    this.parents.push(parent);
    this.moves.push(move);
    if (move !== null) this.levels[this.depth + 1] = (this.levels[this.depth + 1] ?? 0) + 1;
  }

  private pathTo(state: number): Move[] {
    const path: Move[] = [];
    for (let at = state; this.parents[at]! >= 0; at = this.parents[at]!) path.push(this.moves[at]!);
    return path.toReversed();
  }

  private end(verdict: SearchResult['verdict'], deepest: number): void {
    const { keys, transitions, levels } = this;
    this.result = { verdict, states: keys.length, transitions, deepest, levels };
  }

  private reportViolation(path: readonly Move[], violation: Violation): void {
    const { peer, config, engine, scenario } = this;
    this.end('violation', this.depth);
    const messageAt = (number: number): InFlightMessage<M> => engine.messages.at(number);
    const schedule = scheduleOf(peer, config, path, messageAt, scenario);
    const { verdict, violation: again } = runSchedule(peer, schedule, { strict: true });
    if (again === null || again.property !== violation.property) {
      throw new Error(`a search found ${violation.message} where a run gives ${verdict}`);
    }
    this.result = { ...this.result!, schedule, violation: again };
  }
}

/**
 * Whether a move changed no server or ledger and added no message. A reply counts even if it only
 * takes the place of its request, as a pre-vote does.
 */
function hasNoEffect(before: State, after: State): boolean {
  return (
    after.ledger === before.ledger &&
    after.nodes.every((number, i) => number === before.nodes[i]) &&
    after.messages.every((number) => countOf(number, after) <= countOf(number, before))
  );
}

function countOf(message: number, { messages }: State): number {
  return messages.filter((each) => each === message).length;
}

/**
 * Converts a path of moves to an ordinary schedule, in which messages are named by their order of
 * sending. `scenario` names the peer in files.
 */
export function scheduleOf<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  config: SimulationConfig,
  path: readonly Move[],
  messageAt: (number: number) => InFlightMessage<M>,
  scenario = peer.name,
): Schedule {
  const decisions: Decision[] = [];
  const world = { scenario, seed: { high: 0, low: 0 }, config, faults: [] };
  for (const move of path) {
    if (move.do !== 'deliver') {
      decisions.push(move);
      continue;
    }
    // Short runs are cheap, so replay the prefix to find each message.
    const prefix = simulate<S, M>({ peer, ...withDecisions(world, decisions, false) });
    prefix.run();
    const travelling = messageAt(move.message);
    const { from, to } = travelling;
    const wanted = messageText(travelling);
    const inFlight = prefix.network.connections?.inFlight;
    const isMeant = (each: Sent): boolean =>
      inFlight === undefined
        ? each.again === move.again && textOf(prefix, each) === wanted
        : each.name.from === from && each.name.to === to && inFlight.isNext(each.event.envelope!);
    const sent = decisionsOf(prefix)!.pool.all().find(isMeant);
    if (sent === undefined) throw new Error(`a search took a message that is not there: ${wanted}`);
    decisions.push({ do: 'deliver', ...(move.again ? { again: true } : {}), ...sent.name });
  }
  return withDecisions(world, decisions, false);
}

/** Returns the text by which the search identifies a message of an ordinary run. */
function textOf<S, M extends PeerMessage>({ nodes }: Simulation<S, M>, { event }: Sent): string {
  const { envelope } = event;
  const { from, fromIncarnation, to, incarnation } = envelope!;
  const isPresent = (id: number, number: number): boolean =>
    nodes[id]!.up && nodes[id]!.incarnation === number;
  return messageText({
    ...envelope!,
    incarnation:
      incarnation === ANY_INCARNATION ? incarnation : isPresent(to, incarnation) ? PRESENT : GONE,
    fromIncarnation: isPresent(from, fromIncarnation) ? PRESENT : GONE,
  });
}
