/**
 * Searches for a linearization: an order of the operations in which the model gives the recorded
 * outputs. This is the algorithm of Wing and Gong (1993) with the memoisation of Lowe (2017). The
 * search can be paused and resumed.
 *
 * Read-only operations are linearized greedily, as soon as their output matches the state. That is
 * safe, because they cannot affect any other operation.
 *
 * An operation without a response is *pending*. It need never take effect, so the search ends when
 * all others have, and tries a pending operation only after all other candidates.
 */
import type { Model, Operation } from '../model/operation.ts';
import { isPending, Timeline, type OperationList } from './timeline.ts';
import { IMPOSSIBLE, type Transitions } from './transitions.ts';
import { Visited } from './visited.ts';

/** A step tries one operation. Passing over an operation in a list costs this fraction of a step. */
const SCAN_COST = 1 / 16;

/** How many operations ahead the search looks for a read that can no longer succeed. */
const LOOKAHEAD = 256;

/** Interchangeable pending operations in order of invocation, which is how they are linearized. */
interface PendingGroup {
  readonly operations: number[];
  /** How many are linearized. */
  used: number;
}

export class Search<T extends Transitions = Transitions> {
  /** The steps taken so far. */
  steps = 0;
  private readonly isRelaxed: boolean;
  readonly transitions: T;
  private readonly timeline: Timeline;
  /** The remaining operations that require one particular state, in order of response. */
  private readonly observers: OperationList;
  private readonly visited: Visited;
  /** 1 if an operation may change the state. */
  private readonly changes: Uint8Array;
  /** The groups are in the order of their first invocations. */
  private readonly groups: PendingGroup[] = [];
  /** The group of each pending operation; -1 for other operations. */
  private readonly groupOf: Int32Array;
  /** For each observer, this holds the last operation found that could restore its state; or -1. */
  private readonly sourceOf: Int32Array;
  /** The operations linearized so far, and the state before each. */
  private readonly order: number[] = [];
  private readonly before: number[] = [];
  private state: number;
  /** The completed operation to try next. After the last candidate, the group to try next. */
  private candidate: number;
  private group = 0;

  /**
   * `operations` are those of one partition, in order of invocation. A relaxed search lets each
   * pending operation take effect any number of times.
   */
  constructor(model: Model, operations: readonly Operation[], transitions: T, isRelaxed = false) {
    this.isRelaxed = isRelaxed;
    this.transitions = transitions;
    this.timeline = new Timeline(operations);
    this.observers = this.timeline.inResponseOrder((each) => transitions.observes(each));
    this.visited = new Visited(this.timeline.slots, this.timeline.slotCount);
    this.changes = new Uint8Array(operations.length);
    this.groupOf = new Int32Array(operations.length).fill(-1);
    this.sourceOf = new Int32Array(operations.length).fill(-1);
    const groupsByName = new Map<string, number>();
    operations.forEach((operation, i) => {
      this.changes[i] = (model.changes?.(operation.input, operation.output) ?? true) ? 1 : 0;
      const name = isPending(operation) ? transitions.groupName(i) : null;
      if (name === null) return;
      if (!groupsByName.has(name)) {
        groupsByName.set(name, this.groups.push({ operations: [], used: 0 }) - 1);
      }
      this.groupOf[i] = groupsByName.get(name)!;
      this.groups[this.groupOf[i]]!.operations.push(i);
    });
    this.state = transitions.initial;
    this.takeReads();
    this.candidate = this.timeline.byInvocation.first;
  }

  /** The operations linearized so far, each with the state after it. */
  get path(): readonly (readonly [operation: number, state: number])[] {
    return this.order.map((operation, at) => [operation, this.before[at + 1] ?? this.state]);
  }

  get hasPending(): boolean {
    return this.groups.length > 0;
  }

  /** The number of visited search states that are kept in memory. */
  get visitedCount(): number {
    return this.visited.size;
  }

  /** The approximate memory used for visited search states and model states, in bytes. */
  get bytes(): number {
    return this.transitions.bytes + this.visited.bytes;
  }

  /** Runs about `steps` steps. Returns whether a linearization exists, or null if undecided. */
  advance(steps: number): boolean | null {
    if (this.transitions.isHopeless) return false;
    const { timeline, groups } = this;
    for (const last = this.steps + steps; !timeline.isEmpty; this.steps++) {
      if (this.steps >= last) return null;
      const { horizon } = timeline;
      const { candidate } = this;
      if (candidate < horizon) {
        this.candidate = timeline.byInvocation.after(candidate);
        this.tryNext(candidate);
      } else if (this.group < groups.length && groups[this.group]!.operations[0]! < horizon) {
        const { operations, used } = groups[this.group++]!;
        if (used < operations.length && operations[used]! < horizon) {
          this.tryNext(operations[used]!);
        }
      } else if (!this.backtrack()) return false;
    }
    return true;
  }

  private tryNext(operation: number): void {
    const { transitions, state } = this;
    if (this.changes[operation] === 0) return;
    // Overwriting the effect of a pending operation is no better than omitting that operation.
    if (transitions.overwrites(operation) && this.isAfterPending()) return;
    const next = transitions.after(state, operation);
    if (next !== IMPOSSIBLE && !this.enter(operation, next)) this.tryAlternatives(operation, next);
  }

  /** Continues with another of the states that the model allows after an operation, if there is one. */
  private tryAlternatives(operation: number, tried: number): void {
    const { transitions, state } = this;
    if (transitions.alternative === undefined) return;
    let next = transitions.alternative(state, operation, tried);
    for (; next !== IMPOSSIBLE && !this.enter(operation, next); this.steps++) {
      next = transitions.alternative(state, operation, next);
    }
  }

  /** Linearizes an operation that leads to `next`. Returns false if that cannot help. */
  private enter(operation: number, next: number): boolean {
    const { transitions, visited, state } = this;
    const isOptional = this.groupOf[operation]! >= 0;
    if (isOptional && (next === state || !transitions.isObservable(next))) return false;
    this.take(operation, next);
    const isNew =
      this.canSatisfyObservers() &&
      visited.enter(
        next,
        this.timeline.byResponse.first,
        isOptional && !this.isRelaxed ? operation : -1,
      );
    this.steps += SCAN_COST * visited.takeWork();
    if (!isNew) {
      this.undo();
      return false;
    }
    this.takeReads();
    this.candidate = this.timeline.byInvocation.first;
    this.group = 0;
    return true;
  }

  private isAfterPending(): boolean {
    const { order } = this;
    return order.length > 0 && this.groupOf[order[order.length - 1]!]! >= 0;
  }

  /** Linearizes every read-only operation that matches the state. Each may unblock further ones. */
  private takeReads(): void {
    const { timeline, transitions, changes, state } = this;
    const list = timeline.byInvocation;
    for (let each = list.first; each < timeline.horizon; each = list.after(each)) {
      this.steps += SCAN_COST;
      if (changes[each] === 1 || transitions.after(state, each) === IMPOSSIBLE) continue;
      this.take(each, state);
    }
  }

  /** False if one of the next observers requires a state that can no longer be reached. */
  private canSatisfyObservers(): boolean {
    const { observers, timeline, transitions, state } = this;
    const { horizon } = timeline;
    for (let each = observers.first; each !== observers.end; each = observers.after(each)) {
      this.steps += SCAN_COST;
      if (each >= horizon + LOOKAHEAD) break;
      if (!transitions.leadsTo(state, each) && !this.hasSource(each)) return false;
      if (each >= horizon) break;
    }
    return true;
  }

  /** Whether a remaining operation may precede `observer` and bring about the state it requires. */
  private hasSource(observer: number): boolean {
    const { timeline, transitions, sourceOf } = this;
    if (sourceOf[observer]! >= 0 && !this.visited.has(sourceOf[observer]!)) return true;
    const limit = timeline.limits[observer]!;
    const list = timeline.byInvocation;
    for (let each = list.first; each < limit; each = list.after(each)) {
      this.steps += SCAN_COST;
      if (!transitions.isSource(each, observer)) continue;
      sourceOf[observer] = each;
      return true;
    }
    for (const { operations, used } of this.groups) {
      this.steps += SCAN_COST;
      if (operations[0]! >= limit) break;
      const each = operations[used] ?? limit;
      if (each >= limit || !transitions.isSource(each, observer)) continue;
      sourceOf[observer] = each;
      return true;
    }
    return false;
  }

  private take(operation: number, next: number): void {
    this.order.push(operation);
    this.before.push(this.state);
    this.state = next;
    const group = this.groupOf[operation]!;
    if (group >= 0 && this.isRelaxed) return;
    if (group >= 0) this.groups[group]!.used++;
    else {
      this.timeline.remove(operation);
      if (this.transitions.observes(operation)) this.observers.remove(operation);
    }
    this.visited.add(operation);
  }

  /** Reverts the last `take`, and returns its operation. */
  private undo(): number {
    const operation = this.order.pop()!;
    this.state = this.before.pop()!;
    const group = this.groupOf[operation]!;
    if (group >= 0 && this.isRelaxed) return operation;
    if (group >= 0) this.groups[group]!.used--;
    else {
      this.timeline.restore(operation);
      if (this.transitions.observes(operation)) this.observers.restore(operation);
    }
    this.visited.remove(operation);
    return operation;
  }

  /** Backtracks over the last write and the reads after it. Returns false if there is none. */
  private backtrack(): boolean {
    const list = this.timeline.byInvocation;
    while (this.order.length > 0) {
      const tried = this.state;
      const operation = this.undo();
      if (this.changes[operation] === 0) continue;
      const group = this.groupOf[operation]!;
      this.candidate = group >= 0 ? list.end : list.after(operation);
      this.group = group + 1;
      this.tryAlternatives(operation, tried);
      return true;
    }
    return false;
  }
}
