/**
 * Sessions (dissertation §6.3): a client that had no answer sends its request again, and a server that has applied it must
 * give the old answer instead of applying it twice. The answers are part of the replicated state, so that every server agrees
 * on them, also behind a snapshot.
 */
import type { ClientRequest, Replica, Service } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';

interface Answer {
  readonly sequence: number;
  readonly output: unknown;
}

export interface WithSessions {
  readonly object: unknown;
  /** By client: its answers, those to its newest requests first. */
  readonly sessions: readonly (readonly Answer[])[];
}

/** The rules of the sessions, each of which can be broken in a planted bug. */
export interface SessionRules {
  /** Clients may have so many requests under way; the answers to older ones are forgotten. */
  readonly remembered: number;
  /** The answer that a request has had, if it was applied before; null: it was not. */
  answered(answers: readonly Answer[], request: ClientRequest): { readonly output: unknown } | null;
  /** What a snapshot keeps. */
  capture(state: WithSessions): WithSessions;
}

const standard: SessionRules = {
  remembered: 8,
  answered(answers, { sequence }) {
    if (answers.length === 0 || answers[0]!.sequence < sequence) return null;
    const known = answers.find((answer) => answer.sequence === sequence);
    if (known !== undefined) return known;
    // It may have been applied or not: nobody knows any more, so it is not now, and the client learns nothing.
    const isForgotten = answers.length === this.remembered && sequence < answers.at(-1)!.sequence;
    return isForgotten ? { output: undefined } : null;
  },
  capture: (state) => state,
};

function withAnswer(answers: readonly Answer[], answer: Answer, most: number): readonly Answer[] {
  // Nearly always a client asks for one thing after the other.
  const [first] = answers;
  if (first === undefined) return [answer];
  if (first.sequence < answer.sequence) {
    const newer = answers.slice();
    for (let i = Math.min(answers.length, most - 1); i > 0; i--) newer[i] = answers[i - 1]!;
    newer[0] = answer;
    return newer;
  }
  const place = answers.findIndex(({ sequence }) => sequence < answer.sequence);
  return answers.toSpliced(place < 0 ? answers.length : place, 0, answer).slice(0, most);
}

/** What servers run for a service: the service itself, which applies no request twice. */
export function withSessions(
  service: Service,
  replaced: Partial<SessionRules> = {},
): Replica<WithSessions> {
  const rules = { ...standard, ...replaced };
  return {
    initial: { object: service.initial, sessions: [] },
    apply(state, request) {
      const { client, sequence, input } = request;
      const answers = state.sessions[client] ?? [];
      const before = rules.answered(answers, request);
      if (before !== null) return [state, before.output];
      const [object, output] = service.apply(state.object, input);
      const sessions = state.sessions.slice();
      // Replicas may lack a client that others have: what is not there is no answer.
      while (sessions.length <= client) sessions.push([]);
      sessions[client] = withAnswer(answers, { sequence, output }, rules.remembered);
      return [{ object, sessions }, output];
    },
    read: ({ object }, input) => service.apply(object, input)[1],
    capture: (state) => rules.capture(state),
  };
}

/**
 * Sessions that expire (dissertation §6.3). All servers must agree on when, so time is counted in requests of the log.
 *
 * Not modelled: clients that register. So one number stays of an expired session, by which its old requests are refused.
 */

export interface WithExpiry extends WithSessions {
  /** Counts the requests. */
  readonly now: number;
  /** By client: when it last asked, and the highest sequence number whose answer has expired. */
  readonly clients: readonly { readonly askedAt: number; readonly expired: number }[];
}

const UNKNOWN = { askedAt: 0, expired: 0 };

/**
 * What servers run for a service whose clients lose their answers after `idleRequests` requests of others. A request that comes
 * again after that has no effect, and gets no answer.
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
    .object('options', options)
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
      const clients = all.map(([newest], client) => {
        const known = state.clients[client] ?? UNKNOWN;
        if (client === request.client) return { ...known, askedAt: now };
        const expires = newest !== undefined && now - known.askedAt >= idleRequests;
        return expires ? { ...known, expired: newest.sequence } : known;
      });
      const sessions = all.map((answers, i) =>
        answers.filter(({ sequence }) => sequence > clients[i]!.expired),
      );
      return [{ object, sessions, now, clients }, output];
    },
    read: (state, input) => lasting.read(state, input),
  };
}
