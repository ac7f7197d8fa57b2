/** A right Raft with a key/value store whose sessions are not. */
import { raft, type RaftPeer } from '../../../raft/index.ts';
import { withSessions, type SessionRules } from '../../../sim/clients/sessions.ts';
import { keyValue } from '../../services/key-value.ts';

export function serving(replaced: Partial<SessionRules>): RaftPeer {
  return { ...raft, service: { ...keyValue, replica: withSessions(keyValue, replaced) } };
}
