/**
 * Sessions that expire (dissertation §6.3). All servers must agree on when, so time is counted in requests of the log.
 *
 * Not modelled: clients that register. So one number stays of an expired session, by which its old requests are refused.
 */
import type { Replica, Service } from '../../contract/index.ts';
import { withSessions, type WithSessions } from './sessions.ts';
import { argumentsOf } from '../../lib/arguments.ts';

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
