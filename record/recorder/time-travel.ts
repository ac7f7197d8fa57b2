/**
 * Moves a simulation to any position of its run. Recording saves checkpoints, and a position is
 * reached by executing from the nearest checkpoint before it. When a run grows long, every other
 * checkpoint is dropped, so memory stays bounded.
 *
 * One step back is usually followed by another. A short move back therefore saves extra checkpoints
 * just before its target. The next step back then costs little more than a step forwards.
 */
import type { PeerMessage } from '../../contract/peer.ts';
import type { Checkpoint } from '../../sim/engine/checkpoint.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';

/**
 * Executing this many events takes about 10 ms. A checkpoint costs as much as several hundred
 * events, and more if many faults are still scheduled.
 */
const FIRST_SPACING = 4_096;
const MAX_CHECKPOINTS = 128;
/** A short move back saves checkpoints between these distances from its target. */
const NEAR = 16;
const FARTHEST = 512;
/** At most this many of those checkpoints are kept. */
const MAX_NEAR = 32;

export class TimeTravel<S, M extends PeerMessage> {
  private readonly simulation: Simulation<S, M>;
  private spacing = FIRST_SPACING;
  /** `checkpoints[i]` is at position `i * spacing`. */
  private checkpoints: Checkpoint[] = [];
  /** The checkpoints that the last short moves back have saved, ascending. */
  private near: Checkpoint[] = [];

  /** Takes over `simulation`, which must be at position 0. */
  constructor(simulation: Simulation<S, M>) {
    this.simulation = simulation;
    this.checkpoints.push(simulation.save());
  }

  /** The client operations of the whole run, once it has been explored. @internal */
  get operations(): Simulation['operations'] {
    return this.simulation.operations;
  }

  /** Runs to the end, saving checkpoints. */
  explore(): void {
    const { simulation } = this;
    while (!simulation.ended) {
      simulation.runTo(this.checkpoints.length * this.spacing);
      if (simulation.ended || simulation.position !== this.checkpoints.length * this.spacing) {
        continue;
      }
      this.checkpoints.push(simulation.save());
      if (this.checkpoints.length <= MAX_CHECKPOINTS) continue;
      this.checkpoints = this.checkpoints.filter((_, i) => i % 2 === 0);
      this.spacing *= 2;
    }
  }

  /**
   * Returns the simulation at `position`, from 0 to the length of the run. It is valid until the
   * next call and must not be modified. Takes at most a few milliseconds, and far less near the
   * previous position.
   */
  at(position: number): Simulation<S, M> {
    const { simulation } = this;
    const start = this.startFor(position);
    if (position < simulation.position) {
      const isStepBack = simulation.position - position <= NEAR;
      simulation.restore(start);
      // After a long jump, further steps back are unlikely.
      if (isStepBack && position - start.position > 2 * NEAR) this.keepNear(position);
    } else if (simulation.position < start.position) simulation.restore(start);
    this.runTo(position);
    return simulation;
  }

  /** The positions of the regular checkpoints, ascending. */
  get starts(): readonly number[] {
    return this.checkpoints.map(({ position }) => position);
  }

  /** Saves checkpoints ever closer to `position`. Each halves the distance, because a long log makes them costly. */
  private keepNear(position: number): void {
    const { simulation } = this;
    const near = this.near.filter((each) => each.position <= simulation.position);
    for (let distance = FARTHEST; distance >= NEAR; distance /= 2) {
      if (position - distance <= simulation.position) continue;
      this.runTo(position - distance);
      near.push(simulation.save());
    }
    this.near = near.slice(-MAX_NEAR);
  }

  private runTo(position: number): void {
    const { simulation } = this;
    while (simulation.position < position && !simulation.ended) simulation.runTo(position);
  }

  /** The last checkpoint at or before `position`. */
  private startFor(position: number): Checkpoint {
    const place = Math.min(this.checkpoints.length - 1, Math.floor(position / this.spacing));
    const far = this.checkpoints[place]!;
    const near = this.near.findLast((each) => each.position <= position);
    return near !== undefined && near.position > far.position ? near : far;
  }
}
