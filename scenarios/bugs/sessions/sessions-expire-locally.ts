/**
 * Planted bug: each server decides by itself when idle sessions expire.
 *
 * Seen in the wild: atomix/atomix#982, atomix/copycat#232. There a local clock decides. A service that reads a clock is refused
 * here at once, so this one sweeps at another moment that the log knows nothing of: when it takes a snapshot.
 */
import { raft, type RaftPeer } from '../../../raft/index.ts';
import { withExpiringSessions, type WithExpiry } from '../../../sim/clients/expiring-sessions.ts';
import { keyValue } from '../../services/key-value.ts';

const replica = {
  ...withExpiringSessions(keyValue, { idleRequests: 1_000 }),
  capture(state: WithExpiry): WithExpiry {
    const isIdle = (client: number): boolean => state.clients[client]!.askedAt < state.now;
    const sessions = state.sessions.map((answers, client) => (isIdle(client) ? [] : answers));
    return { ...state, sessions };
  },
};

export const sessionsExpireLocally: RaftPeer = { ...raft, service: { ...keyValue, replica } };
