/** Invariants about elections and votes. */
import type { PeerId } from '../../../contract/peer.ts';
import { peerName } from '../explain.ts';
import { breach } from '../finding.ts';
import { invariant } from '../invariant.ts';

/** Two leaders of one term could commit different entries at the same index (Raft figure 3). */
export const electionSafety = invariant({
  name: 'Election Safety',
  kind: 'end-to-end',
  statement: 'At most one leader is elected in a term.',
  source: 'Raft §5.2',
  breaches: {
    'second-leader': breach<{ server: PeerId; term: number; first: PeerId }>({
      words: ({ server, term, first }) =>
        `${peerName(server)} became leader of term ${term}, which ${peerName(first)} had already been elected to lead.`,
      refersTo: ({ first, term }) => [{ kind: 'elected', server: first, term }],
      offence: ({ server, term }) => ({
        words: `${peerName(server)} was elected leader of term ${term}`,
      }),
    }),
  },
  compares: 'references',
  onElected: (world, { id, view: { term } }) => {
    const first = world.ledger.leaders.get(term);
    if (first === undefined || first === id) return null;
    return { code: 'second-leader', facts: { server: id, term, first } };
  },
});

/**
 * This reads sent messages rather than state: a vote that was never sent has no effect, while a
 * sent one is binding across crashes (Raft figure 2: `votedFor` is persistent). A second vote shows
 * up long before a second leader does.
 */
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

/**
 * The purpose of a pre-vote is that a server which cannot win disturbs nobody (dissertation §9.6).
 * A server that raises its term as a pre-candidate deposes the leader when it rejoins.
 */
export const preVoteKeepsTerm = invariant({
  name: 'Pre-Vote Keeps Term',
  kind: 'local',
  statement: 'A pre-candidate neither raises its term by itself nor leads.',
  source: 'dissertation §9.6',
  breaches: {
    'raised-term': breach<{ server: PeerId; from: number; to: number }>({
      words: ({ server, from, to }) =>
        `${peerName(server)} went from term ${from} to term ${to} while it only collects pre-votes.`,
      refersTo: ({ server, from }) => [{ kind: 'reached', server, field: 'term', value: from }],
    }),
    'leads-as-pre-candidate': breach<{ server: PeerId; term: number }>({
      words: ({ server, term }) => `${peerName(server)} leads term ${term} as a pre-candidate.`,
      refersTo: ({ server, term }) => [{ kind: 'elected', server, term }],
    }),
  },
  needsDesign: 'pre-candidates',
  judgesClaims: true,
  onStep: ({ ledger }, { id: server }, { term: from }, { preCandidate, role, term }) => {
    if (preCandidate !== true) return null;
    if (role === 'leader') return { code: 'leads-as-pre-candidate', facts: { server, term } };
    // It may have learned the term from another server.
    const isKnown = ledger.revealed.some((each, id) => id !== server && each.term >= term);
    if (term === from || isKnown) return null;
    return { code: 'raised-term', facts: { server, from, to: term } };
  },
});
