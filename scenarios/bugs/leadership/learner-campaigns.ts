/**
 * Planted bug: a learner stands for election.
 *
 * Seen in the wild: redpanda-data/redpanda#8495. Voters cannot refuse it, as they may have missed its promotion. It takes the votes
 * that a voter needs, and may lead a cluster that it was only meant to follow.
 */
import { createModernRaftPeer } from '../../../raft/index.ts';
import { isMember } from '../../../raft/log/configuration.ts';

export const learnerCampaigns = createModernRaftPeer({
  mayStand: (configurations, id) => configurations.some((each) => isMember(each, id)),
});
