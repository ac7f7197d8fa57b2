/** Its `kinds` lack a kind that it sends. Fixtures record a digest of this file: do not edit it. */
import { raft } from 'raft-sim';

const kinds = Object.entries(raft.kinds!).filter(([, meaning]) => meaning !== 'vote reply');

export default { ...raft, name: 'undeclared', kinds: Object.fromEntries(kinds) };
