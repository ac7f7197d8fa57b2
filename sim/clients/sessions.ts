/**
 * Client sessions (dissertation §6.3). A client that gets no reply resends its request, and a
 * server that has already applied it must return the earlier reply instead of applying it again.
 * The replies are part of the replicated state, so all servers agree on them, even after a
 * snapshot.
 */
import type { ClientRequest, Replica, Service } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { RaftSimError } from '../../lib/errors.ts';

interface SessionReply {
  readonly sequence: number;
  readonly output: unknown;
}

export interface WithSessions {
  readonly object: unknown;
  /** The reply to each client's latest request, or null if the client has no session. */
  readonly sessions: readonly (SessionReply | null)[];
}

export function hasSessions(state: unknown): state is WithSessions {
  return typeof state === 'object' && state !== null && 'object' in state && 'sessions' in state;
}

/** The session logic, split up so that a planted bug can replace one piece. */
export interface SessionRules {
  /** Returns the reply to a request that was already applied, otherwise null. */
  answered(latest: SessionReply, request: ClientRequest): { readonly output: unknown } | null;
  /** Returns the state to store in a snapshot. */
  capture(state: WithSessions): WithSessions;
}

const standard: SessionRules = {
  answered(latest, { sequence }) {
    if (sequence > latest.sequence) return null;
    // A client has one request open at a time, so it no longer waits for an older one.
    return sequence === latest.sequence ? latest : { output: undefined };
  },
  capture: (state) => state,
};

/** Wraps a service in sessions, so that no request is applied twice. */
export function withSessions(
  service: Pick<Service, 'initial' | 'apply'>,
  replaced: Partial<SessionRules> = {},
): Replica<WithSessions> {
  const rules = { ...standard, ...replaced };
  return {
    initial: { object: service.initial, sessions: [] },
    apply(state, request) {
      const { client, sequence, input } = request;
      const latest = state.sessions[client] ?? null;
      const before = latest && rules.answered(latest, request);
      if (before !== null) return [state, before.output];
      const [object, answer] = service.apply(state.object, input);
      // To the checker, undefined is no answer at all, which would hide a wrong one.
      const output = answer ?? null;
      const sessions = state.sessions.slice();
      while (sessions.length <= client) sessions.push(null);
      sessions[client] = { sequence, output };
      return [{ object, sessions }, output];
    },
    read: ({ object }, input) => service.apply(object, input)[1] ?? null,
    capture: (state) => rules.capture(state),
  };
}

/**
 * Makes a `replica` from a state machine, by adding the client sessions that keep a retried request from
 * taking effect twice. `capture` returns the part of a state that a snapshot keeps; the default is all of
 * it. Throws RaftSimError E_USAGE if `apply` is missing.
 *
 * @example
 * const replica = replicaOf({ initial: 0, apply: (last) => [last + 7, last + 7] });
 */
export function replicaOf<S, I, O>(machine: {
  readonly initial: S;
  apply(state: S, input: I): readonly [state: S, output: O];
  capture?(state: S): S;
}): Replica<unknown, I, O> {
  argumentsOf('replicaOf')
    .object('machine', machine, 'apply')
    .spelt(machine, ['initial', 'capture'], 'machine');
  const capture: SessionRules['capture'] = (state) => ({
    ...state,
    object: machine.capture?.(state.object as S) ?? state.object,
  });
  return withSessions(machine, { capture }) as Replica<unknown, I, O>;
}

/** Returns what servers run for a service. Throws RaftSimError E_USAGE if it has no implementation. */
export function replicaIn(service: Service): Replica {
  if (service.replica !== undefined) return service.replica;
  if (service.nextStates === undefined) return withSessions(service);
  throw new RaftSimError('E_USAGE', {
    source: `the service ${service.name}`,
    path: 'replica',
    found: 'nothing',
    expected: 'the code that servers run, because `nextStates` only checks answers',
    hint: 'Add `replica: replicaOf({ initial, apply })`.',
  });
}

/**
 * The state of sessions that expire (dissertation §6.3). All servers must agree on when a session
 * expires, so time is measured in applied requests.
 *
 * Client registration is not modelled. An expired session therefore leaves one sequence number,
 * which is used to reject its old requests.
 */
export interface WithExpiry extends WithSessions {
  /** The number of requests applied so far. */
  readonly now: number;
  /** For each client, this holds the time of its last request and its highest expired sequence number. */
  readonly clients: readonly { readonly askedAt: number; readonly expired: number }[];
}

const UNKNOWN = { askedAt: 0, expired: 0 };

/**
 * Wraps a service in sessions that expire after `idleRequests` requests from other clients. A
 * request that is repeated after its session expired has no effect and gets no result.
 *
 * @example
 * const service = { ...bank, replica: withExpiringSessions(bank, { idleRequests: 1_000 }) };
 */
export function withExpiringSessions<S, I, O>(
  service: Service<S, I, O>,
  options: { readonly idleRequests: number },
): Replica<WithExpiry, I, O> {
  argumentsOf('withExpiringSessions')
    .object('service', service, 'apply')
    .known(options, ['idleRequests'])
    .number('idleRequests', options.idleRequests);
  const { idleRequests } = options;
  const lasting = withSessions(service) as Replica<WithSessions, I, O>;
  return {
    initial: { ...lasting.initial, now: 0, clients: [] },
    apply(state, request) {
      if (request.sequence <= (state.clients[request.client] ?? UNKNOWN).expired)
        return [state, undefined];
      const [{ object, sessions: all }, output] = lasting.apply(state, request);
      const now = state.now + 1;
      const clients = all.map((newest, client) => {
        const known = state.clients[client] ?? UNKNOWN;
        if (client === request.client) return { ...known, askedAt: now };
        const expires = newest !== null && now - known.askedAt >= idleRequests;
        return expires ? { ...known, expired: newest.sequence } : known;
      });
      const sessions = all.map((newest, i) =>
        newest !== null && newest.sequence > clients[i]!.expired ? newest : null,
      );
      return [{ object, sessions, now, clients }, output];
    },
    read: (state, input) => lasting.read(state, input),
  };
}
