/**
 * Planted bugs in pre-vote, leadership transfer and eligibility (dissertation §9.6, §3.10, §4.2).
 */
import { createModernRaftPeer, modernRaft, standardRules } from '../../raft/index.ts';
import { isMember } from '../../raft/log/configuration.ts';
import { requestVoteReply } from '../../raft/messages/messages.ts';
import { BARE_MAJORITIES, FEW_VOTERS, LAST_MOMENT_OPERATIONS } from '../recipes/recipes.ts';
import { rewritingInputs, type PlantedBug } from './planting.ts';

// --- pre-vote-counted ---

/**
 * In the original bug, the two kinds of reply looked the same. A late pre-vote reply elects a
 * leader although its sender has since voted for another candidate.
 */
export const preVoteCounted = rewritingInputs(createModernRaftPeer(), (input, { role, term }) =>
  input.type === 'message' && input.message.type === 'PreVoteReply' && role === 'candidate'
    ? { ...input, message: requestVoteReply(term, input.message.granted) }
    : input,
);

// --- pre-vote-of-other-term ---

/**
 * A pre-vote changes no term, so servers with different terms keep ignoring each other and no
 * leader is elected.
 */
export const preVoteOfOtherTerm = rewritingInputs(createModernRaftPeer(), (input, { term }) =>
  input.type === 'message' && input.message.type === 'PreVote' && input.message.term !== term
    ? null
    : input,
);

// --- dead-leader-remembered ---

/**
 * A server that is requesting pre-votes still considers the old leader alive, and so rejects other
 * servers' pre-votes. If a majority does this at the same time, no leader is elected.
 */
export const deadLeaderRemembered = rewritingInputs(createModernRaftPeer(), (input, { preVotes }) =>
  input.type === 'message' && input.message.type === 'PreVote' && preVotes !== 0 ? null : input,
);

// --- transfer-without-end ---

/**
 * The transfer target may be down or lose the election. The leader accepts no commands while it
 * waits, and its heartbeats prevent any other election.
 */
export const transferWithoutEnd = rewritingInputs(createModernRaftPeer(), (input) =>
  input.type === 'timer' && input.timer === 'transfer' ? null : input,
);

// --- pre-vote-spreads-no-term ---

/**
 * Servers answer pre-votes, but learn no newer term from the requests or the rejections. Servers
 * with the newest log are rejected for their term, and servers with the newest term for their log.
 */
export const preVoteSpreadsNoTerm: typeof modernRaft = {
  ...modernRaft,
  step(config, state, input) {
    if (input.type !== 'message') return modernRaft.step(config, state, input);
    const { message } = input;
    const isPreVote = message.type === 'PreVote' || message.type === 'PreVoteReply';
    const isOldRequest = message.type === 'PreVote' && message.term < state.term;
    if (!isPreVote || isOldRequest) return modernRaft.step(config, state, input);
    return modernRaft.step(config, state, { ...input, message: { ...message, term: state.term } });
  },
};

// --- learner-campaigns ---

/**
 * Voters cannot reject the learner, because they may have missed its promotion. It takes votes that
 * a voter needs, and may become leader.
 */
export const learnerCampaigns = createModernRaftPeer({
  mayStand: (configurations, id) => configurations.some((each) => isMember(each, id)),
});

// --- outgoing-voter-abstains ---

const abstaining = (id: number): typeof modernRaft =>
  createModernRaftPeer({
    addVote: (votes, voter) => (voter === id ? votes : standardRules.addVote(votes, voter)),
  });

/**
 * A candidate that a joint change demotes is still one of the old voters. If they have no majority
 * without it and no other server has its log, no leader is ever elected again.
 */
export const outgoingVoterAbstains: typeof modernRaft = {
  ...modernRaft,
  step(config, state, input) {
    const { voters, outgoing } = state.configuration;
    const isDemoted = outgoing.includes(config.id) && !voters.includes(config.id);
    const abstains = isDemoted && state.role === 'candidate';
    return (abstains ? abstaining(config.id) : modernRaft).step(config, state, input);
  },
};

// --- Catalogue ---

export const LEADERSHIP_BUGS: readonly PlantedBug[] = [
  {
    name: 'pre-vote-counted',
    description: 'a granted pre-vote counts as a vote',
    source: 'canonical/raft commit 0ed4553',
    rule: 'A server that answers a pre-vote promises nothing; only votes elect a leader (dissertation §9.6).',
    peer: preVoteCounted,
    breaks: 'Elected By Majority',
    seeds: 5,
    recipe: LAST_MOMENT_OPERATIONS,
  },
  {
    name: 'pre-vote-of-other-term',
    description: 'pre-votes from another term are ignored',
    source: 'etcd-io/etcd#8243, canonical/raft#279',
    rule: 'Servers learn of newer terms from each other, whatever they exchange (Raft §5.1).',
    peer: preVoteOfOtherTerm,
    breaks: 'Liveness After Heal',
    seeds: 50,
  },
  {
    name: 'dead-leader-remembered',
    description: 'a pre-candidate rejects all pre-votes',
    source: 'etcd-io/etcd#8334, tikv/raft-rs#84',
    rule: 'A server rejects a pre-vote only while it hears from a leader (dissertation §9.6).',
    peer: deadLeaderRemembered,
    breaks: 'Liveness After Heal',
    seeds: 40,
  },
  {
    name: 'transfer-without-end',
    description: 'a leadership transfer never times out',
    source: 'dissertation §3.10',
    rule: 'If a transfer does not complete within an election timeout, the leader accepts commands again (dissertation §3.10).',
    peer: transferWithoutEnd,
    breaks: 'Liveness After Heal',
    seeds: 70,
    recipe: LAST_MOMENT_OPERATIONS,
  },
  {
    name: 'pre-vote-spreads-no-term',
    description: 'pre-votes do not propagate newer terms',
    source: 'databendlabs/openraft#1796',
    rule: 'Servers learn of newer terms from each other, whatever they exchange (Raft §5.1).',
    peer: preVoteSpreadsNoTerm,
    breaks: 'Liveness After Heal',
    seeds: 60,
    recipe: BARE_MAJORITIES,
  },
  {
    name: 'learner-campaigns',
    description: 'a learner starts elections',
    source: 'redpanda-data/redpanda#8495',
    rule: 'A learner receives the log, and takes no part in elections (dissertation §4.2.1).',
    peer: learnerCampaigns,
    breaks: 'Only Voters Lead',
    seeds: 15,
  },
  {
    name: 'outgoing-voter-abstains',
    description: 'an outgoing voter does not count its own vote',
    source: 'scylladb/scylladb#10618',
    rule: 'During a joint change, any server of either configuration may lead, and votes in its own (Raft §6).',
    peer: outgoingVoterAbstains,
    breaks: 'Liveness After Heal',
    seeds: 60,
    recipe: FEW_VOTERS,
  },
];
