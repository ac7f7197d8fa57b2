/** The search of one partition, and its form for a register. */
import type { Model, Operation } from '../model/operation.ts';
import { RegisterTransitions } from './register-transitions.ts';
import { Search } from './search.ts';

/** The first search runs alone for this many steps per operation, which most histories never need. */
export const HEAD_START = 20;

export interface PartitionSearch {
  /** The steps taken so far. */
  readonly steps: number;
  readonly visitedCount: number;
  readonly bytes: number;
  /** The parts of accepted answers that may hold more than was compared. */
  readonly unread?: readonly string[];
  /** Runs about `steps` steps. Returns whether a linearization exists, or null if undecided. */
  advance(steps: number): boolean | null;
  /** If a search at its limit holds a rejection that nothing has contradicted, this says what that assumes. */
  likelyRejection?(): string | null;
}

/**
 * To refute a history, the search must try every way to spend its pending operations, which takes
 * exponential time. Most violations of a register remain if a pending operation may take effect again
 * and again, and then there is nothing to spend. So a relaxed search takes turns with the exact one. It
 * can only refute: a linearization that it finds may not be a real one. Other models may have endless
 * states when an operation repeats, as a counter does.
 */
export class RegisterSearch implements PartitionSearch {
  steps = 0;
  private readonly model: Model;
  private readonly operations: readonly Operation[];
  private readonly exact: Search;
  private relaxed: Search | null = null;
  private mayRelax: boolean;
  private isRelaxedNext = false;

  /** `operations` are in order of invocation. */
  constructor(model: Model, operations: readonly Operation[]) {
    this.model = model;
    this.operations = operations;
    this.exact = this.begin(false);
    this.mayRelax = this.exact.hasPending;
  }

  private begin(isRelaxed: boolean): Search {
    const { model, operations } = this;
    return new Search(
      model,
      operations,
      new RegisterTransitions(model.initial, operations),
      isRelaxed,
    );
  }

  get visitedCount(): number {
    return this.exact.visitedCount + (this.relaxed?.visitedCount ?? 0);
  }

  get bytes(): number {
    return this.exact.bytes + (this.relaxed?.bytes ?? 0);
  }

  advance(steps: number): boolean | null {
    const isDue = this.mayRelax && this.steps > HEAD_START * this.operations.length;
    this.isRelaxedNext = isDue && !this.isRelaxedNext;
    if (!this.isRelaxedNext) return this.run(this.exact, steps);
    this.relaxed ??= this.begin(true);
    const outcome = this.run(this.relaxed, steps);
    if (outcome !== true) return outcome;
    this.relaxed = null;
    this.mayRelax = false;
    return null;
  }

  private run(search: Search, steps: number): boolean | null {
    const before = search.steps;
    const outcome = search.advance(steps);
    this.steps += search.steps - before;
    return outcome;
  }
}
