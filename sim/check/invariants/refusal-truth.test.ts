import { expect, test } from '@jest/globals';
import { Cluster } from '../../../api/cluster/index.ts';
import { second } from '../../../test/recovery/peers.ts';
import { violationIn } from '../../../test/violation-in.ts';
import { redefine, replace } from '../../../tools/mutants/edits.ts';
import { firstAlarm } from '../../../test/first-alarm.ts';
import { replaySaved } from '../../../test/peers/saved.ts';

const CHECK = 'Refusal Truth';
const REFUSES_WHEN_DEPOSED = replace("outcome: 'unknown'", "outcome: 'refused'");

/** The first attempt at a write is accepted. A leader answers any other with `answer`, and appends nothing. */
function answersRetry(answer) {
  return redefine(
    'onPropose(server, id, command)',
    `const isRetry = server.state.calls.some((call) => call.id === id);
    if (isRetry) server.effects.push(${answer}); else original(server, id, command);`,
  );
}

/** n1 leads, and n2 holds its write, which is not committed. */
function withReplicatedWrite(peer, more = () => {}) {
  const cluster = new Cluster(peer);
  cluster.elect(1);
  const hold = cluster.hold(({ to }) => to === 1);
  cluster.propose(1, 'x');
  more(cluster);
  cluster.settle();
  return { cluster, hold };
}

test('a write that a deposed leader refuses must not be committed by its successor', () => {
  const depose = (peer) =>
    violationIn(() => {
      const { cluster, hold } = withReplicatedWrite(peer, (it) => it.propose(3, 'x'));
      cluster.elect(2);
      cluster.release(hold, { newestFirst: true });
      cluster.settle();
      expect(cluster.view(2).commitIndex).toBe(3);
    });
  // The write is committed before n1 refuses it, and n3 has refused an attempt rightly.
  expect(depose(second(REFUSES_WHEN_DEPOSED))).toMatchObject({
    property: CHECK,
    facts: { server: 1, entry: { index: 2, term: 1 } },
  });
  expect(depose(second())).toBeNull();
});

test('a write that is appended and then dropped fails when it is committed', () => {
  const drops = replace(
    "effects.push({ type: 'proposalAccepted', id, index, term: state.term });",
    'refuse(server, id);',
  );
  const violation = violationIn(() => {
    const { cluster, hold } = withReplicatedWrite(second(drops));
    cluster.release(hold);
    cluster.heartbeat(1);
  });
  expect(violation).toMatchObject({ property: CHECK, code: 'refused-write-committed' });
});

const DROP = "{ type: 'requestDropped', id, leader: 0 }";
const REFUSAL = "{ type: 'callReturned', id, outcome: 'refused' }";

test.each([DROP, `${DROP}, ${REFUSAL}`])(
  '%s for a retry leaves the first attempt open',
  (answer) => {
    const retry = (cluster) => cluster.propose(1, 'x');
    const { cluster, hold } = withReplicatedWrite(second(answersRetry(answer)), retry);
    cluster.release(hold);
    cluster.heartbeat(1);
    expect(cluster.view(1).commitIndex).toBe(2);
  },
);

test('a campaign finds the refusal', () => {
  expect(firstAlarm(second(REFUSES_WHEN_DEPOSED), 50)?.what).toMatch(CHECK);
});

test('a read must reflect a write that the peer has acknowledged but not applied', () => {
  const peer = second(
    replace('id, index: state.commitIndex }', 'id, index: state.commitIndex - 1 }'),
  );
  const name = 'read behind an acknowledged write';
  const { violation } = replaySaved(peer, name);
  expect(violation).toMatchObject({ property: 'Fresh Reads', facts: { index: 0, shown: 1 } });
  expect(replaySaved(peer, name, { without: ['Acknowledged Reads'] }).verdict).toBe('pass');
});
