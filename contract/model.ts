/** Client operations, and the sequential model that a linearizability check compares them with. */

/**
 * The times between which an operation took effect, in milliseconds on the servers' clock. Where they
 * are unknown, they are 0 and Infinity.
 */
export interface OperationTimes {
  readonly calledMs: number;
  /** Infinity for an operation without an answer. */
  readonly answeredMs: number;
}

/** One client operation in a history, from its invocation to its response. */
export interface Operation<I = unknown, O = unknown> {
  /** The client. A client finishes one operation before it begins the next. */
  readonly process: string;
  readonly input: I;
  /**
   * The response, or undefined if there was none. An operation without a response may take effect
   * at any later time, or never.
   */
  readonly output: O | undefined;
  /** The position of its invocation among all invocations and responses of the history. */
  readonly began: number;
  /** The position of its response, or Infinity if it never completed. */
  readonly ended: number;
  /** What `Model.nextStates` receives. Default: unknown times. */
  readonly times?: OperationTimes | undefined;
}

/**
 * A sequential specification of the object that clients use. A history is linearizable if the model
 * can produce the same outputs with each operation taking effect at one instant between its
 * invocation and its response (Herlihy and Wing, 1990).
 *
 * Inputs, outputs and states are immutable data, which may hold Maps, Sets, bigints, bytes and class
 * instances. An output that cannot be compared is refused with RaftSimError E_USAGE.
 *
 * The check skips states that it has seen before. With many keys it becomes slow, unless the model has `part`.
 * If a history is too hard to decide, its rejection may assume that the model ignores the order of its Maps and
 * Sets, and then says so. With `nextStates`, two Maps or Sets in another order count as different states, so prefer a sorted list.
 *
 * @example
 * const counter: Model<number, 'add' | 'get', number> = {
 *   name: 'counter',
 *   initial: 0,
 *   apply: (state, input) => (input === 'add' ? [state + 1, state + 1] : [state, state]),
 * };
 */
export interface Model<S = unknown, I = unknown, O = unknown> {
  readonly name: string;
  readonly initial: S;
  /** Returns the state after `input`, and the output. Must be pure and defined for every state. */
  apply(state: S, input: I): readonly [state: S, output: O];
  /**
   * Replaces `apply` in a model that has several right answers; see `nondeterministic`. It returns the
   * states that may follow if `input` is answered with `output`, and none to reject that answer. It
   * must be pure.
   *
   * For an operation without an answer, `output` is undefined, and the result must cover every answer
   * that it could have had. The checker itself considers that it never took effect.
   */
  nextStates?(
    state: unknown,
    input: I,
    output: O | undefined,
    times: OperationTimes,
  ): readonly unknown[];
  /** Suggests answers for a model with `nextStates`. A report lists those that the model allows. */
  exampleAnswers?(state: unknown, input: I): readonly O[];
  /**
   * Returns the partition that an operation uses, such as its key. Partitions are checked
   * separately, so they must be independent. Default: a single partition.
   */
  part?(input: I): string;
  /**
   * Whether an operation with this `output` (undefined if unknown) may have changed the state. The
   * checker ignores operations that change nothing and have no output. Default: true.
   */
  changes?(input: I, output: O | undefined): boolean;
  /**
   * Returns the values that an operation involves, or null if it may involve any. When a
   * counterexample is shrunk, the writers and readers of a value are removed together. Default:
   * null.
   */
  values?(input: I, output: O | undefined): readonly unknown[] | null;
  /** Whether `value` may derive from `part`, as a string does by appending. Default: false. */
  contains?(value: unknown, part: unknown): boolean;
  /**
   * An optional fast path that decides without a search whether the operations of one partition are
   * linearizable. Returns null if it cannot decide.
   */
  judge?(operations: readonly Operation<I, O>[]): boolean | null;
  /** Formats an operation, such as `write 3` or `read -> 3`. Default: input and output as JSON. */
  describe?(input: I, output: O | undefined): string;
}
