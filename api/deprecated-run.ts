/**
 * The exported `Simulation` and `runSchedule`, which also accept deprecated options. Campaigns use
 * the engine directly and do not pay for the adapters.
 */
import { NONE, type Peer, type PeerMessage } from '../contract/index.ts';
import {
  Simulation as Engine,
  type SimulationOptions as EngineOptions,
} from '../sim/engine/simulation.ts';
import { decisionsOf } from '../sim/scheduler/decisions/decision-scheduler.ts';
import {
  runSchedule as runCurrent,
  summarise,
  type RunOptions as CurrentOptions,
  type RunResult,
} from '../sim/run.ts';
import type { ScheduleLike } from '../sim/schedule/schedule.ts';
import { schedulerFor, type SimulateOptions } from '../sim/simulate.ts';
import { type Observer, observers } from '../sim/world/observer.ts';
import { upgradeObserver } from '../record/format/deprecated-observer.ts';
import { withSentences } from '../record/recorder/deprecated-reason.ts';
import type { Recorder } from './deprecated-recorder.ts';
import { argumentsOf } from '../lib/arguments.ts';
import { scheduleOf } from '../sim/schedule/arguments.ts';

export interface RunOptions<M extends PeerMessage> extends CurrentOptions<M> {
  /** @deprecated Use `observer`, or a `Recording`. */
  readonly recorder?: Recorder | undefined;
}

export interface SimulationOptions<S, M extends PeerMessage>
  extends SimulateOptions<S, M>, Pick<EngineOptions<S, M>, 'order'> {
  /** @deprecated Use `observer`, or a `Recording`. */
  readonly recorder?: Recorder | undefined;
}

/** One deterministic run, which can be advanced event by event, saved and restored. */
export class Simulation<S, M extends PeerMessage> extends Engine<S, M> {
  /** @deprecated Use `decisionsOf(simulation)`. */
  declare readonly decisions?: ReturnType<typeof decisionsOf<S, M>>;

  /** Builds the run at position 0. Throws RaftSimError E_SCHEMA for an invalid peer or walker. */
  constructor(options: SimulationOptions<S, M>) {
    argumentsOf('Simulation').object('options', options);
    const { recorder } = options;
    const observer = options.observer && upgradeObserver(options.observer);
    const recording: Observer<M> | undefined = recorder && {
      onEvent: ({ event }) =>
        recorder.record(
          event,
          event.node === NONE ? null : this.nodes[event.node]!.view,
          this.hash,
        ),
    };
    super({
      ...options,
      decisions: undefined,
      walk: undefined,
      order: options.order ?? schedulerFor(options),
      observer: recording === undefined ? observer : observers([recording, observer]),
    });
    Object.defineProperty(this, 'decisions', { get: () => withSentences(decisionsOf(this)) });
  }

  /** The simulations that `simulate` and recordings return are instances too. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return Function.prototype[Symbol.hasInstance].call(this === Simulation ? Engine : this, value);
  }
}

/**
 * Runs `schedule` with `peer` to its end, deterministically. A violation is returned, not thrown.
 * Throws RaftSimError E_SCHEMA for an invalid peer.
 *
 * A fault names a server, not a role. To hit the leader, give the fault to each server in turn, or find the
 * leader at that time in a run without the fault. The seed decides which messages are lost or delayed, so
 * try several. A schedule does not list the clients' requests: they send writes throughout, and reads too
 * if the peer declares them.
 *
 * With the settings of `drawSwarm`, a run lasts 30 simulated seconds (`durationUs`), and faults stop after
 * 20 (`healAtUs`). A run that reaches ten million events (`limits.maxEvents`) ends without a verdict.
 */
export function runSchedule<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  givenSchedule: ScheduleLike,
  options: RunOptions<M> = {},
): RunResult {
  argumentsOf('runSchedule').object('options', options);
  const schedule = scheduleOf(givenSchedule, 'runSchedule');
  if (options.observer === undefined && options.recorder === undefined) {
    return withSentences(runCurrent(peer, schedule, options));
  }
  const simulation = new Simulation<S, M>({ peer, ...schedule, ...options });
  simulation.run();
  return withSentences(summarise(simulation));
}
