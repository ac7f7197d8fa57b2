/**
 * Vote Once (Raft §5.2; figure 2, `votedFor` is persistent). The check reads the messages that leave a peer, not its state:
 * an unrevealed vote binds nobody, while a revealed one binds across crashes. A second vote shows long before a second
 * leader does.
 */
import type { PeerId } from '../../../../contract/peer.ts';
import { peerName } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';

export const voteOnce = invariant({
  name: 'Vote Once',
  kind: 'local',
  statement: 'A server votes for at most one candidate in a term, across restarts.',
  source: 'Raft §5.2',
  breaches: {
    'second-vote': breach<{ server: PeerId; term: number; vote: PeerId; first: PeerId }>({
      words: ({ server, term, vote, first }) =>
        `${peerName(server)} voted for ${peerName(vote)} in term ${term} after it had voted for ${peerName(first)}.`,
      refersTo: ({ server, term, first }) => [{ kind: 'first-vote', server, term, vote: first }],
      offence: ({ server, term, vote }) => ({
        words: `${peerName(server)} voted for ${peerName(vote)} in term ${term}`,
        at: { kind: 'first-vote', server, term, vote },
      }),
    }),
  },
  compares: 'own',
  judgesClaims: true,
  onVote: (world, { id: server }, term, vote) => {
    const first = world.ledger.revealed[server]!.votes.get(term);
    if (first === undefined || first === vote) return null;
    return { code: 'second-vote', facts: { server, term, vote, first } };
  },
});
