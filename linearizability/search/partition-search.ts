/**
 * Decides one partition. To refute a history, the search must try every way to spend its pending
 * operations, which takes exponential time. Most violations remain if a pending operation may take
 * effect again and again, and then there is nothing to spend. So a relaxed search takes turns with
 * the exact one. It can only refute: a linearization that it finds may not be a real one.
 */
import type { Model, Operation } from '../model/operation.ts';
import { isRegister } from '../model/register.ts';
import { Search } from './search.ts';

/** The exact search runs alone for this many steps per operation, which most histories never need. */
const HEAD_START = 20;

export class PartitionSearch {
  /** The steps taken so far. */
  steps = 0;
  private readonly model: Model;
  private readonly operations: readonly Operation[];
  private readonly exact: Search;
  private relaxed: Search | null = null;
  /** Other models may have endless states when an operation repeats, as a counter does. */
  private mayRelax: boolean;
  private isRelaxedNext = false;

  /** `operations` are in order of invocation. */
  constructor(model: Model, operations: readonly Operation[]) {
    this.model = model;
    this.operations = operations;
    this.exact = new Search(model, operations);
    this.mayRelax = isRegister(model) && this.exact.hasPending;
  }

  get visitedCount(): number {
    return this.exact.visitedCount + (this.relaxed?.visitedCount ?? 0);
  }

  get bytes(): number {
    return this.exact.bytes + (this.relaxed?.bytes ?? 0);
  }

  /** Runs about `steps` steps. Returns whether a linearization exists, or null if undecided. */
  advance(steps: number): boolean | null {
    const isDue = this.mayRelax && this.steps > HEAD_START * this.operations.length;
    this.isRelaxedNext = isDue && !this.isRelaxedNext;
    if (!this.isRelaxedNext) return this.run(this.exact, steps);
    this.relaxed ??= new Search(this.model, this.operations, true);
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
