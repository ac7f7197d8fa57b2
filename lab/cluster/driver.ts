/**
 * Runs asynchronous code in virtual time. The simulation advances until a sleep ends. The driver
 * then resolves that one promise, and lets all resulting microtasks finish before the simulation
 * continues. JavaScript runs microtasks in a fixed order, so a run depends only on its seed.
 *
 * The code may await only `sleep` and its own promises. With host timers, files or sockets, it
 * would resume at a point of the simulation that depends on the machine.
 */

import { NONE, type PeerId } from '../../contract/peer.ts';
import {
  closeTasks,
  installTripwires,
  openTasks,
  removeTripwires,
} from '../../sim/peer/purity-guard.ts';

/** Captured before the tripwires are installed, which would otherwise catch the driver too. */
const nextTick = process.nextTick.bind(process);
const later = setImmediate;

/** Even trusted code lets the event loop run this often, so that signals are handled. */
const SETTLES_PER_TURN = 256;

/** What the driver needs of a simulation. */
export interface Drivable {
  readonly nowUs: number;
  readonly position: number;
  readonly ended: boolean;
  runTo(position: number): void;
  wakeAt(timeUs: number, number: number): void;
  takeWoken(): number;
}

interface Wait {
  /** The server that is sleeping, or NONE for the test and the network. */
  readonly server: PeerId;
  /** Returns false if it has resolved no promise and changed no server. */
  readonly wake: () => boolean | void;
}

export class Driver {
  /** Called whenever all runnable code has run. */
  onSettled: () => void = () => undefined;
  /** Whether all tasks are ours. They never wait for the host, so its event loop can be skipped. */
  isTrusted = false;
  private settles = 0;
  private readonly simulation: Drivable;
  /** The pending sleeps, by number. */
  private readonly waiting = new Map<number, Wait>();
  private waits = 0;
  /** The sleeps that ended during {@link finishInstant}, whose tasks have yet to continue. */
  private readonly overdue: number[] = [];

  constructor(simulation: Drivable) {
    this.simulation = simulation;
  }

  /** Resolves after `us` microseconds of virtual time, or never if the run ends first. */
  sleep(us: number, server: PeerId = NONE): Promise<void> {
    return new Promise((wake) => this.after(us, server, wake));
  }

  /**
   * Calls `wake` after `us` microseconds. If that returns false, the simulation continues at once,
   * which makes the idle timers of a polling server cheap.
   */
  after(us: number, server: PeerId, wake: Wait['wake']): void {
    const { simulation } = this;
    const number = this.waits++;
    simulation.wakeAt(simulation.nowUs + us, number);
    this.waiting.set(number, { server, wake });
  }

  /**
   * Executes the events of the current instant until `isDone` holds, without continuing any task.
   * If it never holds, one microsecond passes.
   */
  finishInstant(isDone: () => boolean): void {
    const { simulation } = this;
    const end = this.waits++;
    simulation.wakeAt(simulation.nowUs + 1, end);
    while (!isDone() && !simulation.ended) {
      simulation.runTo(simulation.position + 1);
      const woken = simulation.takeWoken();
      if (woken === end) return;
      if (woken >= 0) this.overdue.push(woken);
    }
  }

  /**
   * Runs `task` together with the simulation and returns its value. Returns undefined if the run
   * ends first, for example with a violation. Rethrows the task's errors.
   */
  async drive<T>(task: () => Promise<T>): Promise<T | undefined> {
    // Let unrelated microtasks finish first, because all later ones are attributed to the task.
    await new Promise((resolve) => later(resolve));
    // Install the tripwires once per run. Doing it for each step would cost more than the step.
    installTripwires();
    try {
      return await this.driveGuarded(task);
    } finally {
      removeTripwires();
    }
  }

  private async driveGuarded<T>(task: () => Promise<T>): Promise<T | undefined> {
    const outcome: { value?: T; error?: unknown; settled: boolean } = { settled: false };
    openTasks();
    task().then(
      (value) => Object.assign(outcome, { settled: true, value }),
      (error: unknown) => Object.assign(outcome, { settled: true, error }),
    );
    await this.settle();
    while (!outcome.settled && !this.simulation.ended) {
      if (this.overdue.length === 0) this.simulation.runTo(Infinity);
      const woken = this.overdue.shift() ?? this.simulation.takeWoken();
      const wait = this.waiting.get(woken);
      this.waiting.delete(woken);
      openTasks(wait?.server);
      if (wait?.wake() === false) closeTasks();
      else await this.settle();
    }
    if ('error' in outcome) throw outcome.error;
    return outcome.value;
  }

  private async settle(): Promise<void> {
    const isQuick = this.isTrusted && ++this.settles % SETTLES_PER_TURN !== 0;
    await (isQuick ? new Promise(afterMicrotasks) : drainMicrotasks());
    openTasks();
    this.onSettled();
    closeTasks();
  }
}

/**
 * Waits until the microtask queue is empty. Peer code must not run after that point, which is how
 * code woken by the host's event loop is detected.
 */
function drainMicrotasks(): Promise<void> {
  return new Promise((resolve) => {
    afterMicrotasks(closeTasks);
    later(resolve);
  });
}

/** A tick requested from within a microtask runs after the last microtask. */
function afterMicrotasks(callback: (nothing?: unknown) => void): void {
  void Promise.resolve().then(() => nextTick(callback));
}
