/** The Raft in raft.py, as a peer: `raft-sim fuzz --peer examples/python/peer.ts`. */
import { processPeer, type ProcessOptions } from 'raft-sim/host';

interface Message {
  readonly type: string;
  readonly term: number;
  readonly granted?: boolean;
  readonly ok?: boolean;
  readonly index?: number;
}

const options: ProcessOptions<Message> = {
  command: ['python3', 'raft.py'],
  directory: new URL('.', import.meta.url),
  protocol: 2,
  startsOver: true,
  ignores: ['applied', 'snapshot'],
  // The rest is optional. It enables more invariants and more coverage points.
  kinds: {
    request_vote: 'vote request',
    vote: 'vote reply',
    append: 'append',
    appended: 'append reply',
  },
  claims: ({ type, term, granted, ok, index = 0 }, from, to) => ({
    term,
    vote: type === 'request_vote' ? from : granted === true ? to : 0,
    match: ok === true ? index : 0,
  }),
};

export default processPeer(options);

/** The same Raft with a planted bug. */
export const votesTwice = processPeer({ ...options, env: { MISTAKE: 'votes-twice' } });
