/**
 * Looks for an order of all operations in which one object could have given the same answers (Wing and Gong, 1993, with the
 * memory of Lowe, 2017). It can stop anywhere and go on later.
 *
 * An operation that changes nothing is taken as soon as its answer is right: later it could only be wrong, and nobody
 * notices that it is gone.
 */
import type { Model, Operation } from '../model/operation.ts';
import { IMPOSSIBLE, INITIAL, States } from './states.ts';
import { Timeline } from './timeline.ts';
import { Visited } from './visited.ts';

export class Search {
  private readonly timeline: Timeline;
  private readonly states: States;
  private readonly visited: Visited;
  /** Whether an operation may change the state. */
  private readonly changes: readonly boolean[];
  /** What is done, in its order, and the state before each. */
  private readonly order: number[] = [];
  private readonly before: number[] = [];
  private state = INITIAL;
  private event: number;

  /** `operations` are those of one part, ordered by their beginnings. */
  constructor(model: Model, operations: readonly Operation[]) {
    this.timeline = new Timeline(operations);
    this.states = new States(model, operations);
    this.visited = new Visited(operations.length);
    this.changes = operations.map(({ input, output }) => model.changes?.(input, output) ?? true);
    this.takeReads();
    this.event = this.timeline.first;
  }

  /** Places that it remembers: what it needs memory for. */
  get remembered(): number {
    return this.visited.size;
  }

  /** The memory for the states that it has met, roughly. */
  get stateBytes(): number {
    return this.states.bytes;
  }

  /** Takes at most `steps` more. Whether there is such an order; null: not known yet. */
  advance(steps: number): boolean | null {
    const { timeline } = this;
    for (let left = steps; left > 0; left--) {
      if (timeline.isEmpty) return true;
      // An operation that has ended by now must have come before.
      if (!timeline.isEnd(this.event)) this.tryNext(timeline.operation[this.event]!);
      else if (!this.undo()) return false;
    }
    return timeline.isEmpty ? true : null;
  }

  private tryNext(operation: number): void {
    const { timeline, visited } = this;
    const next = this.changes[operation] ? this.states.after(this.state, operation) : -1;
    if (next !== IMPOSSIBLE) {
      visited.add(operation);
      const isNew = visited.enter(next);
      visited.remove(operation);
      if (isNew) {
        this.take(operation, next);
        this.takeReads();
        this.event = timeline.first;
        return;
      }
    }
    this.event = timeline.after(this.event);
  }

  private take(operation: number, next: number): void {
    this.order.push(operation);
    this.before.push(this.state);
    this.state = next;
    this.visited.add(operation);
    this.timeline.take(operation);
  }

  /** Takes all that changes nothing and whose answer is right now. Each end that goes lets more operations begin. */
  private takeReads(): void {
    const { timeline, states, changes } = this;
    for (let event = timeline.first; event !== 0 && !timeline.isEnd(event);) {
      const operation = timeline.operation[event]!;
      event = timeline.after(event);
      if (changes[operation]) continue;
      if (states.after(this.state, operation) === IMPOSSIBLE) continue;
      const isNext = timeline.isEnd(event) && timeline.operation[event] === operation;
      this.take(operation, this.state);
      if (isNext) event = timeline.first;
    }
  }

  /** Takes back the last change, and what was read since. False: there is none. */
  private undo(): boolean {
    const { timeline, visited } = this;
    for (;;) {
      const operation = this.order.pop();
      if (operation === undefined) return false;
      this.state = this.before.pop()!;
      visited.remove(operation);
      timeline.putBack(operation);
      if (!this.changes[operation]) continue;
      this.event = timeline.after(timeline.beginOf(operation));
      return true;
    }
  }
}
