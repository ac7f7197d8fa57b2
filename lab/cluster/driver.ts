/**
 * Runs code that awaits on virtual time. The simulation goes on until a moment that somebody waits for; then the promise
 * is kept, and everything that follows from it happens before the simulation goes on. One promise at a time: JavaScript
 * runs what was waiting in a fixed order, so a run depends on nothing but its seed.
 *
 * Such code may await `sleep` and its own promises only. Timers, files or sockets of the host would let the simulation go
 * on without it, at a moment that depends on the machine.
 */

import { NONE, type PeerId } from '../../contract/peer.ts';
import {
  closeTasks,
  layTripwires,
  openTasks,
  removeTripwires,
} from '../../sim/peer/purity-guard.ts';

/** As they are without tripwires, which would catch the driver as well. */
const nextTick = process.nextTick.bind(process);
const later = setImmediate;

/** What the driver needs of a simulation. */
export interface Drivable {
  readonly nowUs: number;
  readonly ended: boolean;
  runTo(position: number): void;
  wakeAt(timeUs: number, number: number): void;
  takeWoken(): number;
}

interface Wait {
  /** The server whose code waits; NONE: the test, or the network. */
  readonly server: PeerId;
  readonly wake: () => void;
}

export class Driver {
  /** Called whenever everything has run that could. */
  onSettled: () => void = () => undefined;
  private readonly simulation: Drivable;
  /** Who waits, by the number of the wait. */
  private readonly waiting = new Map<number, Wait>();
  private waits = 0;

  constructor(simulation: Drivable) {
    this.simulation = simulation;
  }

  /** Resolves after `us` microseconds of virtual time. Never, if the run ends before. */
  sleep(us: number, server: PeerId = NONE): Promise<void> {
    const { simulation, waiting } = this;
    const number = this.waits++;
    simulation.wakeAt(simulation.nowUs + us, number);
    return new Promise((wake) => waiting.set(number, { server, wake }));
  }

  /**
   * Runs `task` together with the simulation until the task has settled, and returns its value. Returns undefined if the
   * run ended first, by a violation for example. Throws what the task throws.
   */
  async drive<T>(task: () => Promise<T>): Promise<T | undefined> {
    // Whoever else has promises to work off does so first: once the task has begun, all such code is taken for it.
    await new Promise((resolve) => later(resolve));
    // For the whole run: to lay and remove them at each step of the harness takes longer than the steps.
    layTripwires();
    try {
      return await this.driveWired(task);
    } finally {
      removeTripwires();
    }
  }

  private async driveWired<T>(task: () => Promise<T>): Promise<T | undefined> {
    const outcome: { value?: T; error?: unknown; settled: boolean } = { settled: false };
    openTasks();
    task().then(
      (value) => Object.assign(outcome, { settled: true, value }),
      (error: unknown) => Object.assign(outcome, { settled: true, error }),
    );
    await this.settleDown();
    while (!outcome.settled && !this.simulation.ended) {
      this.simulation.runTo(Infinity);
      const woken = this.simulation.takeWoken();
      const wait = this.waiting.get(woken);
      this.waiting.delete(woken);
      openTasks(wait?.server);
      wait?.wake();
      await this.settleDown();
    }
    if ('error' in outcome) throw outcome.error;
    return outcome.value;
  }

  private async settleDown(): Promise<void> {
    await allSettledDown();
    openTasks();
    this.onSettled();
    closeTasks();
  }
}

/**
 * Lets everything run that has no more to wait for: promises are worked off before the host's event loop goes on. Peers have
 * no part in what the host does after that, so code of theirs that it wakes can be told.
 */
function allSettledDown(): Promise<void> {
  return new Promise((resolve) => {
    // A tick that is asked for while promises are worked off comes behind the last of them.
    void Promise.resolve().then(() => nextTick(closeTasks));
    later(resolve);
  });
}
