/**
 * Planted bug: a candidate that a joint change demotes does not count its own vote.
 *
 * Seen in the wild: scylladb/scylladb#10618. It is still one of the old voters. If they have no majority without it, and nobody
 * else has its log, the cluster never has a leader again.
 */
import { createModernRaftPeer, modernRaft, standardRules } from '../../../raft/index.ts';

const abstaining = (id: number): typeof modernRaft =>
  createModernRaftPeer({
    addVote: (votes, voter) => (voter === id ? votes : standardRules.addVote(votes, voter)),
  });

export const outgoingVoterAbstains: typeof modernRaft = {
  ...modernRaft,
  step(config, state, input) {
    const { voters, outgoing } = state.configuration;
    const isDemoted = outgoing.includes(config.id) && !voters.includes(config.id);
    const abstains = isDemoted && state.role === 'candidate';
    return (abstains ? abstaining(config.id) : modernRaft).step(config, state, input);
  },
};
