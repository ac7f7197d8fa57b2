/**
 * Tries every order of decisions up to a depth, breadth first. So the first violation found has the fewest decisions
 * possible, and if none is found, none exists within these bounds.
 *
 * Each state is expanded once, where it is first reached: after the fewest decisions, and so with the most left. Loss needs
 * no decision, because a message need not arrive. That makes two reductions sound. Equal states are merged. And a move that
 * changes neither a server nor the ledger, and sends nothing, is skipped, because it enables nothing new.
 */
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { withTripwires } from '../../sim/peer/purity-guard.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { Engine } from './engine.ts';
import { movesOf, type Move, type MoveOptions } from './moves.ts';
import type { SearchOptions } from './options.ts';
import { scheduleOf } from './path.ts';
import { keyOf, stateOf, type State, type Travelling } from './state.ts';

export interface SearchResult {
  /** `exhausted`: no path within the bounds breaks a property. `limit`: there were too many states. */
  readonly verdict: 'violation' | 'exhausted' | 'limit';
  /** Distinct states, including the initial one. */
  readonly states: number;
  /** Moves tried. */
  readonly transitions: number;
  /** The number of decisions up to which every path was tried. */
  readonly deepest: number;
  /** New states by the number of decisions that lead to them. */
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
}

/** States expanded between two reports of progress. */
const BATCH = 500;

/** Searches to the end. Deterministic; throws what the peer's `init` throws, and RaftSimError E_USAGE for a peer whose states cannot be compared. */
export function searchExhaustively<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  config: SimulationConfig,
  options: SearchOptions,
): SearchResult {
  const search = new ExhaustiveSearch(peer, config, options);
  while (search.result === null) search.advance();
  return search.result;
}

export class ExhaustiveSearch<S, M extends PeerMessage> {
  /** null while there is work left. */
  result: SearchResult | null = null;
  private readonly peer: Peer<S, M>;
  private readonly config: SimulationConfig;
  private readonly options: MoveOptions;
  private readonly scenario: string;
  private readonly engine: Engine<S, M>;
  private readonly seen = new Set<string>();
  /** For each state, in the order of discovery: its predecessor, and the move from there. */
  private readonly keys: string[] = [];
  private readonly parents: number[] = [];
  private readonly moves: (Move | null)[] = [];
  /** New states by depth, up to those that are being found. */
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
    config: SimulationConfig,
    options: SearchOptions,
    scenario = peer.name,
  ) {
    this.peer = peer;
    this.config = config;
    const { inputs } = completePeer(peer);
    // A server that votes and one that learns are not interchangeable.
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
    if (violation !== null) this.broken([], violation);
  }

  get progress(): SearchProgress {
    const { keys, transitions, depth, levels } = this;
    return { states: keys.length, transitions, depth, levels };
  }

  /** Expands some states. */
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
    const messageAt = (number: number): Travelling<M> => engine.messages.at(number);
    for (const move of movesOf(state, nodes, messageAt, options, engine.isConnected)) {
      this.transitions++;
      const { state: after, violation } = engine.after(state, move);
      if (violation !== null) return this.broken([...this.pathTo(from), move], violation);
      // On a connection what arrives makes way for the next.
      if (!engine.isConnected && leadsNowhere(state, after)) continue;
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

  private broken(path: readonly Move[], violation: Violation): void {
    const { peer, config, options, engine, scenario } = this;
    this.end('violation', this.depth);
    const messageAt = (number: number): Travelling<M> => engine.messages.at(number);
    const schedule = scheduleOf(peer, config, path, messageAt, options, scenario);
    const { invariants } = options;
    const chosen = invariants === undefined ? {} : { invariants };
    const { verdict, violation: again } = runSchedule(peer, schedule, chosen);
    if (again === null || again.property !== violation.property) {
      throw new Error(`a search found ${violation.message} where a run gives ${verdict}`);
    }
    this.result = { ...this.result!, schedule, violation: again };
  }
}

/** Whether a move changed nothing except what can still happen. */
function leadsNowhere(before: State, after: State): boolean {
  return (
    after.ledger === before.ledger &&
    after.nodes.every((number, i) => number === before.nodes[i]) &&
    after.messages.length + after.arrived.length <= before.messages.length + before.arrived.length
  );
}
