/** Edits of the pure template whose verdict depends on the network of a search. */
import type { Edit } from '../../../bench/template-bugs.ts';

/** A server throws if it restarts between an append and its acknowledgement. */
export const LATE_REPLY: Edit = [
  "isCurrent && state.role === 'leader'",
  "isCurrent && (message.success || state.role === 'leader')",
];

/** A request holds the leader's whole suffix, and a follower drops the rest. That is safe only in order. */
export const NEEDS_CONNECTIONS: readonly Edit[] = [
  ['slice(prevLogIndex, prevLogIndex + config.maxEntriesPerMessage)', 'slice(prevLogIndex)'],
  [
    'entries.slice(firstNew));',
    `entries.slice(firstNew));
    else if (log.length > prevLogIndex + entries.length) append(server, prevLogIndex + entries.length, []);`,
  ],
];
