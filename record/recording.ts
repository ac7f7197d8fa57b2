/**
 * A recorded run: what a debugger walks over. Position k means that events 0 .. k-1 have been executed and event k comes
 * next; positions go from 0 to `length`.
 */
import type { Peer, PeerId, PeerMessage, PeerView } from '../contract/peer.ts';
import { countBelow } from '../lib/ascending.ts';
import { RaftSimError } from '../lib/errors.ts';
import type { Violation } from '../sim/check/violation.ts';
import type { Simulation } from '../sim/engine/simulation.ts';
import type { Described } from '../sim/node/envelope.ts';
import { completePeer, type CompletePeer } from '../sim/peer/complete-peer.ts';
import { Memento } from '../sim/peer/mutable/remembered-peer.ts';
import { summarise, type RunResult } from '../sim/run.ts';
import { scheduleOf } from '../sim/schedule/arguments.ts';
import type { Decision } from '../sim/schedule/decision.ts';
import type { Schedule, ScheduleLike } from '../sim/schedule/schedule.ts';
import {
  DecisionRecorder,
  type RecorderSource,
} from '../sim/scheduler/decisions/decision-recorder.ts';
import { simulate } from '../sim/simulate.ts';
import type { RunEvent, Touch, RunMessage, Aside } from './recorder/run-event.ts';
import { Keeper } from './recorder/run-recorder.ts';
import { TimeTravel } from './recorder/time-travel.ts';
import { Portraits } from './state-copies.ts';

export interface RecordingOptions<S = unknown, M extends PeerMessage = PeerMessage> {
  /** Whether to freeze everything that crosses the seam, so that no peer can change the past. Default: true. */
  readonly strict?: boolean;
  /** A run that is over, if something beside the schedule decided it. Default: the schedule is run. */
  readonly run?: KeptRun<S, M>;
}

/** What is kept of a run that is over. */
export interface KeptRun<S, M extends PeerMessage> {
  readonly keeper: Keeper<S, M>;
  readonly result: RunResult;
  /** The way to any position; null: the run can only be read. */
  readonly travel: TimeTravel<S, M> | null;
}

export class Recording<S = unknown, M extends PeerMessage = PeerMessage> {
  readonly peer: CompletePeer<S, M>;
  readonly schedule: Schedule;
  /** Number of servers. */
  readonly size: number;
  readonly events: readonly RunEvent<S, M>[];
  readonly messages: readonly RunMessage<M>[];
  readonly result: RunResult;
  private readonly keeper: Keeper<S, M>;
  private readonly travel: TimeTravel<S, M> | null;
  private known: {
    histories?: readonly ServerHistory<S>[];
    decided?: DecidedRun;
    portraits?: Portraits<unknown, M>;
  } = {};

  /** Runs `schedule` to its end and keeps all of it. Deterministic; throws only on errors of the simulator itself. */
  constructor(
    given: Peer<S, M>,
    givenSchedule: ScheduleLike,
    { strict = true, run }: RecordingOptions<S, M> = {},
  ) {
    const schedule = scheduleOf(givenSchedule, 'Recording');
    const peer = completePeer(given);
    const { keeper, result, travel } = run ?? keptRun(peer, schedule, strict);
    this.peer = peer;
    this.schedule = schedule;
    this.size = keeper.beginning.length - 1;
    this.events = keeper.events;
    this.messages = keeper.messages;
    this.result = result;
    this.keeper = keeper;
    this.travel = travel;
  }

  /** Number of events, and the last position. */
  get length(): number {
    return this.events.length;
  }

  /** @deprecated Use `violation`, whose `code` is `threw` if a peer threw. */
  get thrown(): Violation | null {
    return this.violation?.code === 'threw' ? this.violation : null;
  }

  get violation(): Violation | null {
    return this.result.violation;
  }

  /**
   * The event that broke the property; `length` if no event did so, but the run as a whole (liveness); -1 if nothing broke, or
   * if it broke before the first event.
   */
  get violationAt(): number {
    if (this.violation === null) return -1;
    return this.violation.kind === 'liveness' ? this.length : this.length - 1;
  }

  /** The run as decisions. */
  get decisions(): readonly Decision[] {
    return this.decided.decisions;
  }

  /** How many of them came before the heal phase; -1: there was none. */
  get decidedBeforeHeal(): number {
    return this.decided.beforeHeal;
  }

  /** How many of them had been taken at `position`. */
  decidedAt(position: number): number {
    return this.decided.counts[position] ?? this.decisions.length;
  }

  /** The first position at which `count` of them have been taken. */
  positionAfter(count: number): number {
    return countBelow(this.decided.counts, count);
  }

  private get decided(): DecidedRun {
    return (this.known.decided ??= decidedRunOf(this.peer, this.events, this.keeper));
  }

  /** The events that happened at server `node` or changed it, ascending; for NONE: those that belong to no server. */
  historyOf(node: PeerId): readonly number[] {
    return this.histories[node]?.events ?? [];
  }

  /** The state of server `node` after each event that changed it; the first entry, event -1, is its initial state. */
  touchesOf(node: PeerId): Pick<ServerHistory<S>, 'numbers' | 'states'> {
    return this.histories[node]!;
  }

  private get histories(): readonly ServerHistory<S>[] {
    return (this.known.histories ??= historiesOf(this.keeper.beginning, this.events));
  }

  /** Server `node` at `position`. */
  touchAt(node: PeerId, position: number): Touch<S> {
    const { numbers, states } = this.touchesOf(node);
    return states[countBelow(numbers, position) - 1]!;
  }

  /** What server `node` shows of itself at `position`; null while it is down. */
  viewAt(node: PeerId, position: number): PeerView | null {
    const { up, view } = this.touchAt(node, position);
    return up ? view : null;
  }

  /** What the peer itself kept as its state then. Of a mutable state, a copy of its fields. */
  ownStateIn({ state }: Touch<S>): unknown {
    if (!(state instanceof Memento)) return state;
    return (this.known.portraits ??= new Portraits<unknown, M>(this.peer)).of(state);
  }

  /** Whether the run can be taken up again at any position; else it can only be read, and has no {@link worldAt}. */
  get canResume(): boolean {
    return this.travel !== null;
  }

  /** The whole world at `position`; see {@link TimeTravel.at}. Throws RaftSimError E_USAGE unless {@link canResume}. */
  worldAt(position: number): Simulation<S, M> {
    return this.way.at(position);
  }

  /** The positions of all checkpoints, ascending: going forwards from them is cheap. Throws as {@link worldAt}. */
  get checkpoints(): readonly number[] {
    return this.way.starts;
  }

  private get way(): TimeTravel<S, M> {
    if (this.travel !== null) return this.travel;
    throw new RaftSimError('E_USAGE', {
      source: this.schedule.scenario,
      found: 'a run that a script drove, which can be read but not resumed',
      expected: 'the run of a schedule',
      hint: 'What servers showed, sent and wrote is there; disks, timers and other outcomes are not.',
    });
  }
}

function keptRun<S, M extends PeerMessage>(
  peer: CompletePeer<S, M>,
  schedule: Schedule,
  strict: boolean,
): KeptRun<S, M> {
  const keeper = new Keeper<S, M>(peer);
  const simulation = simulate<S, M>({ peer, ...schedule, strict, observer: keeper });
  keeper.attach(simulation);
  const travel = new TimeTravel(simulation);
  travel.explore();
  keeper.finish();
  return { keeper, result: summarise(simulation), travel };
}

/** A run seen from each server: the events that concern it, and its state between them. */

export interface ServerHistory<S> {
  /** The events at the server or that changed it, ascending. */
  readonly events: readonly number[];
  /** The events that changed the server, and its state after each: two lists of equal length, so that one can be searched. */
  readonly numbers: readonly number[];
  readonly states: readonly Touch<S>[];
}

/** By server id, starting from the states in `beginning`; slot 0 holds the events that belong to no server. */
export function historiesOf<S, M extends PeerMessage>(
  beginning: readonly Touch<S>[],
  events: readonly RunEvent<S, M>[],
): readonly ServerHistory<S>[] {
  const histories = beginning.map((touch) => ({ events: [0], numbers: [-1], states: [touch] }));
  for (const history of histories) history.events.pop();
  for (const { number, node, touches } of events) {
    histories[node]!.events.push(number);
    for (const touch of touches) {
      const { events: own, numbers, states } = histories[touch.node]!;
      if (touch.node !== node) own.push(number);
      numbers.push(number);
      states.push(touch);
    }
  }
  return histories;
}

/** Writes a recorded run down as decisions, so that other schedules can branch off from it. */

export interface DecidedRun {
  readonly decisions: readonly Decision[];
  /** By event: how many of them had been taken before it. */
  readonly counts: readonly number[];
  /** How many of them came before the heal phase; -1: there was none. */
  readonly beforeHeal: number;
}

export function decidedRunOf<S, M extends PeerMessage>(
  peer: Described<M>,
  events: readonly RunEvent<S, M>[],
  source: RecorderSource,
): DecidedRun {
  const recorder = new DecisionRecorder<M>(peer);
  recorder.attach(source);
  const counts: number[] = [];
  const tell = (asides: readonly Aside[]): void => {
    for (const aside of asides) {
      if (aside.kind === 'crash') {
        const { node, survival, cause } = aside.crash;
        recorder.onCrash(node, survival, cause);
      } else if (aside.kind === 'restart') recorder.onRestart(aside.node);
      else if (aside.kind === 'offer') recorder.onProposal(aside.node, aside.command);
      else if (aside.kind === 'ask') recorder.onRequest(aside.node, aside.request);
      else if (aside.kind === 'note') recorder.onNote(aside.note);
    }
  };
  for (const { number, happened, arrived, discarded, asides } of events) {
    counts.push(recorder.decisions.length);
    if (arrived !== null) recorder.named(arrived.number, arrived);
    tell(asides);
    recorder.onEvent({ number, event: happened, discarded });
  }
  return { decisions: recorder.decisions, counts, beforeHeal: recorder.beforeHeal };
}
