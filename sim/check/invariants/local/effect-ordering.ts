/**
 * Effect Ordering (Raft §5.1, figure 2: "updated on stable storage before responding to RPCs"): whatever a message claims
 * about its sender must be on the sender's disk when the message leaves.
 *
 * A held message may leave after its sender has moved to a newer term. Then only its vote is checked, and only while the
 * disk is still in the message's term: a newer leader may have truncated the log that the message vouched for.
 */
import { NONE, type PeerId } from '../../../../contract/peer.ts';
import { peerName } from '../../explain.ts';
import { breach, type Offence } from '../../finding.ts';
import type { Envelope } from '../../../node/envelope.ts';
import { invariant } from '../../invariant.ts';

/** The message: its kind, its term and whom it went to. */
type Sent = {
  readonly server: PeerId;
  readonly to: PeerId;
  readonly message: string;
  readonly term: number;
};

export const effectOrdering = invariant({
  name: 'Effect Ordering',
  kind: 'local',
  statement: 'No message reveals a term, a vote or entries that its sender does not hold durably.',
  source: 'Raft figure 2',
  breaches: {
    'unsaved-term': breach<Sent & { storedTerm: number }>({
      words: ({ storedTerm, ...sent }) => `${sends(sent)}, but its disk is in term ${storedTerm}.`,
      refersTo: ({ server }) => [{ kind: 'last-write', server, of: 'term and vote' }],
      offence: sending,
    }),
    'unsaved-vote': breach<Sent & { vote: PeerId; storedVote: PeerId | null }>({
      words: ({ vote, storedVote, ...sent }) => {
        const stored = storedVote === null ? 'no vote' : `a vote for ${peerName(storedVote)}`;
        return `${sends(sent)}, a vote for ${peerName(vote)}, but its disk holds ${stored}.`;
      },
      refersTo: ({ server }) => [{ kind: 'last-write', server, of: 'term and vote' }],
      offence: sending,
    }),
    'unsaved-entries': breach<Sent & { matchIndex: number; storedIndex: number }>({
      words: ({ matchIndex, storedIndex, ...sent }) =>
        `${sends(sent)}, vouching for its log up to ${matchIndex}, but its disk ends at ${storedIndex}.`,
      refersTo: ({ server, storedIndex }) => [{ kind: 'last-write', server, of: storedIndex }],
      offence: (facts) => ({ ...sending(facts), index: facts.matchIndex }),
    }),
  },
  compares: 'own',
  judgesClaims: true,
  readsDisk: true,
  onSend: (_world, { durable }, envelope, match) => {
    const { term, vote } = envelope;
    if (term > durable.term) {
      const facts = { ...sentIn(envelope), storedTerm: durable.term };
      return { code: 'unsaved-term', facts };
    }
    if (term < durable.term) return null;
    if (vote !== NONE && vote !== durable.votedFor) {
      const storedVote = durable.votedFor === NONE ? null : durable.votedFor;
      return { code: 'unsaved-vote', facts: { ...sentIn(envelope), vote, storedVote } };
    }
    if (match !== 0 && match > durable.log.lastIndex) {
      const ends = { matchIndex: match, storedIndex: durable.log.lastIndex };
      return { code: 'unsaved-entries', facts: { ...sentIn(envelope), ...ends } };
    }
    return null;
  },
});

function sentIn({ from, to, message, term }: Envelope): Sent {
  return { server: from, to, message: message.type, term };
}

function sends({ server, to, message, term }: Sent): string {
  return `${peerName(server)} sent ${message} of term ${term} to ${peerName(to)}`;
}

function sending({ server, to, message, term }: Sent): Offence {
  return { at: { kind: 'last-send', server, to, type: message, term } };
}
