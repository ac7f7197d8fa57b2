/** Planted bugs: pre-votes, leadership transfer, and who may lead (dissertation §9.6, §3.10, §4.2). */
import { BARE_MAJORITIES, FEW_VOTERS, LAST_ORDERS } from '../../recipes/recipes.ts';
import type { CatalogueEntry } from '../planting/planted-bug.ts';
import { deadLeaderRemembered } from './dead-leader-remembered.ts';
import { learnerCampaigns } from './learner-campaigns.ts';
import { outgoingVoterAbstains } from './outgoing-voter-abstains.ts';
import { preVoteCounted } from './pre-vote-counted.ts';
import { preVoteOfOtherTerm } from './pre-vote-of-other-term.ts';
import { preVoteSpreadsNoTerm } from './pre-vote-spreads-no-term.ts';
import { transferWithoutEnd } from './transfer-without-end.ts';

export const LEADERSHIP_BUGS: readonly CatalogueEntry[] = [
  {
    name: 'pre-vote-counted',
    description: 'support in a pre-vote counts as a vote',
    source: 'canonical/raft commit 0ed4553',
    rule: 'A server that answers a pre-vote promises nothing; only votes elect a leader (dissertation §9.6).',
    peer: preVoteCounted,
    breaks: 'Election Safety',
    seeds: 30,
    recipe: LAST_ORDERS,
  },
  {
    name: 'pre-vote-of-other-term',
    description: 'pre-votes of another term get no answer',
    source: 'etcd-io/etcd#8243, canonical/raft#279',
    rule: 'Servers learn of newer terms from each other, whatever they exchange (Raft §5.1).',
    peer: preVoteOfOtherTerm,
    breaks: 'Liveness After Heal',
    seeds: 50,
  },
  {
    name: 'dead-leader-remembered',
    description: 'a server that seeks support refuses its own',
    source: 'etcd-io/etcd#8334, tikv/raft-rs#84',
    rule: 'A server refuses a pre-vote only while it hears from a leader (dissertation §9.6).',
    peer: deadLeaderRemembered,
    breaks: 'Liveness After Heal',
    seeds: 40,
  },
  {
    name: 'transfer-without-end',
    description: 'a leader waits for its successor for ever',
    source: 'dissertation §3.10',
    rule: 'If a transfer is not completed within an election timeout, the leader takes commands again (dissertation §3.10).',
    peer: transferWithoutEnd,
    breaks: 'Liveness After Heal',
    seeds: 70,
    recipe: LAST_ORDERS,
  },
  {
    name: 'pre-vote-spreads-no-term',
    description: 'nobody learns a newer term from a pre-vote or its refusal',
    source: 'databendlabs/openraft#1796',
    rule: 'Servers learn of newer terms from each other, whatever they exchange (Raft §5.1).',
    peer: preVoteSpreadsNoTerm,
    breaks: 'Liveness After Heal',
    seeds: 60,
    recipe: BARE_MAJORITIES,
  },
  {
    name: 'learner-campaigns',
    description: 'a learner stands for election',
    source: 'redpanda-data/redpanda#8495',
    rule: 'A learner receives the log, and takes no part in elections (dissertation §4.2.1).',
    peer: learnerCampaigns,
    breaks: 'Only Voters Lead',
    seeds: 15,
  },
  {
    name: 'outgoing-voter-abstains',
    description: 'a candidate that a joint change demotes does not count its own vote',
    source: 'scylladb/scylladb#10618',
    rule: 'During a joint change, any server of either configuration may lead, and votes in its own (Raft §6).',
    peer: outgoingVoterAbstains,
    breaks: 'Liveness After Heal',
    seeds: 60,
    recipe: FEW_VOTERS,
  },
];
