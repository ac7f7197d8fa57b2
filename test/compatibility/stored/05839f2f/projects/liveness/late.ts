/** This peer may never elect a leader again, and only a long wait takes it to a high term. */
import { withInvariant } from 'raft-sim';
import { keepsVote } from './peers.ts';

export default withInvariant(keepsVote, { name: 'Low Terms', holds: ({ term }) => term < 200 });
