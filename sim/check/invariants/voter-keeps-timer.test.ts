import { expect, test } from '@jest/globals';
import { Cluster } from '../../../api/cluster/index.ts';
import { second } from '../../../test/recovery/peers.ts';
import { violationIn } from '../../../test/violation-in.ts';
import { redefine } from '../../../tools/mutants/edits.ts';

const CHECK = 'Voter Keeps Timer';
const CANCEL = "server.effects.push({ type: 'cancelTimer', timer: 'election' });";

function after(script, ...edits) {
  return violationIn(() => script(new Cluster({ ...second(...edits), rules: [CHECK] })));
}

test('a candidate that sets no timer fails once its vote is written', () => {
  const forgets = redefine('onElectionTimeout(server)', 'startElection(server);');
  const campaign = (cluster) => {
    cluster.timeout(1);
    expect(cluster.view(1).role).toBe('candidate');
    cluster.persist(1);
  };
  expect(after(campaign, forgets)).toMatchObject({
    property: CHECK,
    facts: { server: 1, role: 'candidate', term: 1 },
  });
  expect(after(campaign)).toBeNull();
});

test('a server may stop its timer until a write is durable', () => {
  const pauses = [
    redefine(
      'mergeEntries(server, request)',
      `original(server, request); ${CANCEL} saveTermAndVote(server);`,
    ),
    redefine(
      'onPersisted(server, token)',
      "original(server, token); if (server.state.role === 'follower') resetElectionTimer(server);",
    ),
  ];
  expect(after((cluster) => cluster.elect(1), ...pauses)).toBeNull();
  expect(after((cluster) => cluster.elect(1), pauses[0]).property).toBe(CHECK);
});

test('a learner needs no timer', () => {
  const rests = redefine(
    'onAppend(server, from, request)',
    `original(server, from, request); if (!isVoter(server.state, server.config.id)) ${CANCEL}`,
  );
  const demote = (cluster) => {
    cluster.elect(1);
    cluster.ask(1, { type: 'reconfigure', id: 'demote', voters: [1, 2], learners: [3] });
    cluster.settle();
    cluster.heartbeat(1);
    expect(cluster.configuration(3).learners).toEqual([3]);
  };
  expect(after(demote, rests)).toBeNull();
});
