/**
 * The completed operations that are not linearized yet (the entry list of Wing and Gong).
 * Operations are numbered from 0 in order of invocation.
 */
import type { Operation } from '../model/operation.ts';

/** Whether an operation has no response, and so may take effect at any later time or never. */
export function isPending({ ended, output }: Operation): boolean {
  return ended === Infinity && output === undefined;
}

/** A doubly linked list. An operation can be removed and restored in constant time. */
export class OperationList {
  /** The sentinel that follows the last operation. It is greater than every operation. */
  readonly end: number;
  private readonly next: Int32Array;
  private readonly previous: Int32Array;

  /** All `operations` are less than `end`. */
  constructor(operations: readonly number[], end: number) {
    this.end = end;
    this.next = new Int32Array(end + 1);
    this.previous = new Int32Array(end + 1);
    let last = end;
    for (const operation of operations) {
      this.next[last] = operation;
      this.previous[operation] = last;
      last = operation;
    }
    this.next[last] = end;
    this.previous[end] = last;
  }

  get first(): number {
    return this.next[this.end]!;
  }

  /** Also valid for the operation that was removed last. */
  after(operation: number): number {
    return this.next[operation]!;
  }

  remove(operation: number): void {
    const { next, previous } = this;
    next[previous[operation]!] = next[operation]!;
    previous[next[operation]!] = previous[operation]!;
  }

  /** Restores an operation, which must be the one removed last. */
  restore(operation: number): void {
    const { next, previous } = this;
    next[previous[operation]!] = operation;
    previous[next[operation]!] = operation;
  }
}

export class Timeline {
  readonly byInvocation: OperationList;
  readonly byResponse: OperationList;
  /** For each completed operation, the first operation that is invoked after its response. */
  readonly limits: Int32Array;
  /** A number below `slotCount`, shared by no two operations that overlap; -1 if pending. */
  readonly slots: Int32Array;
  readonly slotCount: number;
  private readonly responses: readonly number[];

  constructor(operations: readonly Operation[]) {
    const { length } = operations;
    const completed: number[] = [];
    for (let i = 0; i < length; i++) if (!isPending(operations[i]!)) completed.push(i);
    const responses = completed.toSorted(
      (a, b) => operations[a]!.ended - operations[b]!.ended || a - b,
    );
    this.responses = responses;
    this.byInvocation = new OperationList(completed, length);
    this.byResponse = new OperationList(responses, length);
    this.limits = new Int32Array(length + 1);
    let limit = 0;
    for (const each of responses) {
      const { ended } = operations[each]!;
      while (limit < length && (limit <= each || operations[limit]!.began < ended)) limit++;
      this.limits[each] = limit;
    }
    this.slots = new Int32Array(length).fill(-1);
    const free: number[] = [];
    let slotCount = 0;
    let answered = 0;
    for (const each of completed) {
      while (this.limits[responses[answered]!]! <= each) {
        free.push(this.slots[responses[answered++]!]!);
      }
      this.slots[each] = free.pop() ?? slotCount++;
    }
    this.slotCount = slotCount;
  }

  get isEmpty(): boolean {
    return this.byResponse.first === this.byResponse.end;
  }

  /** Only operations below this may be linearized next: the others follow the earliest response. */
  get horizon(): number {
    return this.limits[this.byResponse.first]!;
  }

  /** Returns a new list of the completed operations that pass `test`. */
  inResponseOrder(test: (operation: number) => boolean): OperationList {
    return new OperationList(this.responses.filter(test), this.byResponse.end);
  }

  remove(operation: number): void {
    this.byInvocation.remove(operation);
    this.byResponse.remove(operation);
  }

  restore(operation: number): void {
    this.byResponse.restore(operation);
    this.byInvocation.restore(operation);
  }
}
