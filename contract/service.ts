/** The replicated service: how committed entries change its state, and what clients request. */
import type { LogEntry } from './log.ts';
import type { Model } from './model.ts';

/** The context in which a client chooses its next operation. */
export interface ClientTurn<M = unknown> {
  readonly client: number;
  /** The number of the operation within this client, from 1. */
  readonly sequence: number;
  /** 32 random bits, as an integer from 0 to 2^32 - 1. It depends on the seed, and is the same on every call for this operation. */
  readonly word: number;
  /** Whether the operation must be read-only. */
  readonly reads: boolean;
  /**
   * Counts the earlier attempts at this operation, if there were any. A store without sessions
   * treats each attempt as a new operation, so a different value tells them apart.
   */
  readonly retries?: number | undefined;
  /** What `Service.remember` last returned for this client. It is undefined before its first answer. */
  readonly memory?: M | undefined;
  /**
   * The time of the call in milliseconds, if the service has `remember` or `nextStates`. A replica has no
   * clock, so an operation that depends on the time carries it.
   */
  readonly nowMs?: number | undefined;
}

/**
 * A client operation in the log. A client has one request open at a time. It retries, so a request may appear
 * more than once, and even after the client's next one. The answer to such a late copy is not checked.
 */
export interface ClientRequest<I = unknown> {
  readonly client: number;
  /**
   * Numbers the client's requests from 1, without gaps. It may differ from the `sequence` of the
   * {@link ClientTurn}, which also counts reads and operations that never reach the log.
   */
  readonly sequence: number;
  readonly input: I;
}

/**
 * The code that each server runs to apply requests in log order. All methods must be pure, and `S`
 * must be immutable data, as the outputs of a {@link Model} are.
 */
export interface Replica<S = unknown, I = unknown, O = unknown> {
  readonly initial: S;
  /** Returns the state after `request`, and the output, or undefined to send no answer. */
  apply(state: S, request: ClientRequest<I>): readonly [state: S, output: O | undefined];
  /** Answers a read-only operation without going through the log. */
  read(state: S, input: I): O;
  /** Returns the part of the state that a snapshot keeps and restores. Default: all of it. */
  capture?(state: S): S;
}

/**
 * A service as its clients see it: one object that executes one operation at a time. The simulated
 * clients use it, and the Linearizability invariant checks their answers against this model.
 *
 * @example
 * const counter: Service<number, 'add' | 'get', number> = {
 *   name: 'counter',
 *   initial: 0,
 *   apply: (count, input) => (input === 'add' ? [count + 1, count + 1] : [count, count]),
 *   changes: (input) => input === 'add',
 *   request: ({ reads }) => (reads ? 'get' : 'add'),
 * };
 * export default { ...raft, service: counter };
 */
export interface Service<S = unknown, I = unknown, O = unknown, M = unknown> extends Model<
  S,
  I,
  O
> {
  /** Generates a client's next operation. Must be pure. */
  request(turn: ClientTurn<M>): I;
  /**
   * Returns a client's memory after it has received an answer, such as the token of its lock. `request`
   * gets it as `memory`. It must be pure, and `M` must be plain data.
   */
  remember?(memory: M | undefined, input: I, output: O): M | undefined;
  /**
   * The implementation that servers run. Default: this model wrapped in client sessions, which
   * prevent a retried request from taking effect twice. A service with `nextStates` has no default.
   */
  readonly replica?: Replica<unknown, I, O>;
  /** Whether servers compute states only on demand; see {@link StateMachine}. Default: false. */
  readonly lazy?: boolean;
  /**
   * For an adapter with `execute`: whether its store applies a retried operation only once. Clients
   * then retry an unanswered operation under the same name. Default: false.
   */
  readonly sessions?: boolean | undefined;
  /**
   * For an adapter with `execute`: converts its result to the model's output, and throws if the
   * result makes no sense for `input`. Default: undefined becomes null, and the rest is unchanged.
   */
  outputOf?(input: I, result: unknown): O;
}

/**
 * A state machine as pure functions. Replicas that apply the same entries must reach the same
 * state. `S` must be immutable plain data, because snapshots store it without copying.
 *
 * @example
 * const register: StateMachine<unknown, unknown> = {
 *   initial: null,
 *   // Stores the command and replies with the previous value.
 *   apply: (state, entry) => [entry.kind === undefined ? entry.command : state, state],
 * };
 */
export interface StateMachine<S = unknown, R = unknown> {
  readonly initial: S;
  /** Returns the state after `entry`, and the reply to the client that proposed it. */
  apply(state: S, entry: LogEntry): readonly [state: S, reply: R];
  /** Returns the part of the state that a snapshot keeps. Default: all of it. */
  capture?(state: S): S;
  /**
   * Returns a 32-bit integer that depends on the whole state, for comparing replicas. Default: a
   * generic digest.
   */
  digest?(state: S): number;
  /** Returns the user's own part of a state, which debuggers show. @internal */
  withoutSessions?(state: S): unknown;
  /**
   * Whether states are computed only on demand. Replicas are then compared by their entries instead
   * of their states, so the state must depend on nothing else. Default: false.
   */
  readonly lazy?: boolean | undefined;
}

/** Lets a function that takes a peer infer the types of its service's operations and answers. */
export interface Serving<I, O> {
  readonly service?: Pick<Service<unknown, I, O>, 'apply'> | undefined;
}
