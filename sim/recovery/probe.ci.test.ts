import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/cluster.ts';
import { raft } from '../../raft/index.ts';
import { commandOf } from '../node/clients.ts';
import { runSchedule } from '../run.ts';
import { withDecisions } from '../to-decisions.ts';

test("a request that was open before the probe began is not taken for the probe's", () => {
  const proposed: string[] = [];
  // A server never answers a proposal that arrives in term 0.
  const peer = {
    ...raft,
    step(config, state, input) {
      if (input.type !== 'propose') return raft.step(config, state, input);
      proposed.push(input.id);
      return state.term === 0 ? { state, effects: [] } : raft.step(config, state, input);
    },
  };
  const cluster = new Cluster(peer);
  cluster.propose(3, commandOf(1, 1));
  cluster.elect(1);
  for (let beat = 0; beat < 210; beat++) {
    cluster.heartbeat(1);
    cluster.settle();
  }
  const scripted = cluster.schedule();
  const config = { ...scripted.config, healAtUs: 1, durationUs: 6_000_000 };
  const result = runSchedule(
    peer,
    withDecisions({ ...scripted, config }, scripted.decisions, true),
  );
  // The cluster, the replay and the probe have each used the id.
  expect(proposed.slice(0, 3)).toEqual(['c1.1', 'c1.1', 'c1.1']);
  expect(result).toMatchObject({ violation: null, recovery: 'recovered' });
});
