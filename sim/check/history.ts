/**
 * The history of client operations, checked for linearizability as it grows.
 *
 * While every answer equals the one obtained by applying the operations in log order, that order is
 * a valid linearization and no search is needed. After the first answer that differs, the checker
 * searches all orders.
 */
import type { Operation, RequestId, Service } from '../../contract/index.ts';
import { check, type Limits } from '../../linearizability/check.ts';
import { smallest } from '../../linearizability/smallest.ts';
import { describeCommand } from '../node/clients.ts';
import { sameCommand } from '../node/commands.ts';

/** The budget of one search. A search that exceeds it is inconclusive. */
export const SEARCH_LIMITS: Limits = { steps: 200_000, places: 100_000 };

/** Operations beyond this number are not checked. */
export const MAX_OPERATIONS = 20_000;

/** Identifies an operation: a client's command, or the id of a read. */
export type OperationId = number | RequestId;

const NOTHING_TO_ALLOW = (): void => {};

class Entry {
  readonly asked: OperationId;
  readonly input: unknown;
  /** Negative for a read that is allowed to be stale, which may take effect at any earlier time. */
  began: number;
  /** The output in log order; undefined until the operation takes effect. */
  expected: unknown = undefined;
  output: unknown = undefined;
  ended = Infinity;

  constructor(asked: OperationId, input: unknown, began: number) {
    this.asked = asked;
    this.input = input;
    this.began = began;
  }

  clone(): Entry {
    const copy = new Entry(this.asked, this.input, this.began);
    copy.expected = this.expected;
    copy.output = this.output;
    copy.ended = this.ended;
    return copy;
  }
}

export class History {
  readonly service: Service;
  /** Returns the service's input for a request. */
  readonly inputOf: (asked: OperationId) => unknown;
  private readonly entries: Entry[] = [];
  /** The latest entry for each operation, which the next answer completes. */
  private readonly newest = new Map<unknown, Entry>();
  /** A logical clock that counts invocations and responses. */
  private time = 0;
  /** The state of the service after each log index. */
  private states: unknown[];
  /** Whether the order of the log explains every answer so far. */
  private matchesLogOrder = true;
  /** Whether some answers went unchecked: there were too many, or the last search gave up. */
  get isUndecided(): boolean {
    return this.hasOverflowed || this.hasGivenUp;
  }
  private hasOverflowed = false;
  private hasGivenUp = false;

  constructor(service: Service, inputOf: (asked: OperationId) => unknown) {
    this.service = service;
    this.inputOf = inputOf;
    this.states = [service.initial];
  }

  /** Records the invocation of an operation. A retry has no effect. */
  begin(asked: OperationId): void {
    if (this.newest.has(asked)) return;
    if (this.entries.length >= MAX_OPERATIONS) this.hasOverflowed = true;
    else this.add(new Entry(asked, this.inputOf(asked), this.time++));
  }

  /** Records that a replica applied `command` at `index`. */
  apply(index: number, command: unknown): void {
    const { service, states } = this;
    if (index !== states.length) return;
    const state = states[index - 1];
    const entry = this.newest.get(command);
    if (entry === undefined || entry.expected !== undefined) {
      states.push(state);
      return;
    }
    const [next, expected] = service.apply(state, entry.input);
    states.push(next);
    entry.expected = expected;
  }

  /** Records that a client received the output of its command. */
  answer(command: OperationId, output: unknown): void {
    const entry = this.newest.get(command);
    // A missing answer constrains nothing, and several servers may give the same answer.
    if (entry === undefined || output === undefined) return;
    if (entry.output !== undefined && sameCommand(entry.output, output)) return;
    this.end(entry, output, entry.expected);
  }

  /**
   * A client reads a replica that has applied everything up to `index`. When the read began, clients
   * had seen the effect of index `shown`. Returns a function that allows this read to be stale; call
   * it before recording anything else.
   */
  read(id: RequestId, output: unknown, index: number, shown: number): () => void {
    const first = this.newest.get(id);
    if (first === undefined) return NOTHING_TO_ALLOW;
    if (first.output !== undefined && sameCommand(first.output, output)) return NOTHING_TO_ALLOW;
    const { service, states, matchesLogOrder: isAsLogged } = this;
    const logged = index < states.length ? service.apply(states[index], first.input)[1] : undefined;
    const isFresh = index >= shown || states[index] === states[shown];
    // A retry reads again and may see a newer state.
    const entry = first.output === undefined ? first : new Entry(id, first.input, first.began);
    if (entry !== first) this.add(entry);
    this.end(entry, output, isFresh ? logged : undefined);
    return () => {
      if (sameCommand(logged, output)) {
        // The log explains the value, so the read constrains nothing else.
        this.matchesLogOrder = isAsLogged;
        entry.output = undefined;
        entry.ended = Infinity;
      } else entry.began = -entry.ended;
    };
  }

  private add(entry: Entry): void {
    this.entries.push(entry);
    this.newest.set(entry.asked, entry);
  }

  private end(entry: Entry, output: unknown, expected: unknown): void {
    entry.output = output;
    entry.ended = this.time++;
    if (!sameCommand(expected, output)) this.matchesLogOrder = false;
  }

  /** The operations in order of invocation. Each has its own process, named after its request. */
  get operations(): readonly Operation[] {
    const entries = this.entries.toSorted((a, b) => a.began - b.began);
    return entries.map(({ asked, input, output, began, ended }) => ({
      process: typeof asked === 'number' ? describeCommand(asked) : asked,
      input,
      output,
      began,
      ended,
    }));
  }

  /** Returns a minimal set of operations that is not linearizable, or null if none was found. */
  unexplained(): readonly Operation[] | null {
    this.hasGivenUp = false;
    if (this.matchesLogOrder) return null;
    const verdict = check(this.service, this.operations, SEARCH_LIMITS);
    this.hasGivenUp = verdict.verdict === 'unknown';
    return verdict.verdict === 'not-linearizable' ? smallest(this.service, verdict.part) : null;
  }

  /** Returns a refused operation whose value is among those of `operations`, if there is one. */
  refusedBehind(_operations: readonly Operation[]): Operation | undefined {
    return undefined;
  }

  clone(): History {
    const copy = new History(this.service, this.inputOf);
    for (const entry of this.entries) copy.add(entry.clone());
    copy.time = this.time;
    copy.states = this.states.slice();
    copy.matchesLogOrder = this.matchesLogOrder;
    copy.hasOverflowed = this.hasOverflowed;
    copy.hasGivenUp = this.hasGivenUp;
    return copy;
  }
}
