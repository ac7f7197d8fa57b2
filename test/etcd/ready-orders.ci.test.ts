/** The glue of examples/etcd-node, with the steps of a Ready in other orders; see testing/orders.go. */
import { beforeAll, expect, test } from '@jest/globals';
import { etcdTest, IS_DEBIAN, LACKS_ETCD } from '../go-libraries/tools.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { editedLoop } from './edited-loop.ts';
import { firstFailure, foundFailure } from '../hashicorp/first-failure.ts';
import { sized } from '../tier.ts';

const EDITS = [
  ['server.go', /\/\/ A message may promise.*?Advance\(\)/s, 's.handle(order(), ready)'],
  ['server.go', /type Server struct \{/, '$&\nsteps'],
  ['server.go', /if isCommand && s\.applied.*?\}/s, 's.isCommand = isCommand'],
  // This lets a twin lack a repair of the glue.
  ['_raftsim.go', 'state.Term < lastTerm', '$& && !sim.Bool("unrepaired")'],
];

const ADDED = 'func order() string { return sim.String("order") }\n';

const WRITES = 'saveSnapshot saveEntries saveHardState';

const ALLOWED = Object.entries({
  'entries before the hard state': `${WRITES} remember send apply compact advance`,
  'the hard state before a snapshot':
    'saveEntriesUnlessSnapshot saveHardState saveSnapshotWithItsEntries remember send apply compact advance',
  'no write unless MustSync': 'saveIfMustSync remember send apply compact advance',
  'apply before the write': 'apply save remember send compact advance',
  'apply before the messages': 'save remember apply compact send advance',
  "a leader's messages before the write":
    'leaderSends save remember followerSends apply compact advance',
  'Advance right after the write': 'save remember advance send apply compact',
  'a goroutine that applies': 'save remember send queueApply queueCompact advance',
  'parallel steps': '&apply &leaderSends &save wait remember &followerSends &compact wait advance',
  "that of etcd's server": `queueApply leaderSends ${WRITES} remember queueCompact followerSends advance`,
});

const WRONG = [
  [
    'saveSnapshot saveHardState saveEntries remember send apply compact advance',
    'Commit Within Log',
  ],
  ['saveEntries saveHardState saveSnapshot remember send apply compact advance', 'Effect Ordering'],
  ['saveSnapshot saveEntries remember send saveHardState apply compact advance', 'Effect Ordering'],
  ['followerSends save remember leaderSends apply compact advance', 'Effect Ordering'],
  ['save remember send applyUncommitted compact advance', 'Commit Before Apply'],
  ['applyUncommitted save remember send compact advance', 'Commit Before Apply'],
];

let built;

function peerWith(order, isUnrepaired = false) {
  const options = {
    ...built.options,
    order: { default: order },
    unrepaired: { default: isUnrepaired },
  };
  return { ...built, options };
}

// An application needs a Go module.
if (IS_DEBIAN) test.todo('the orders of a Ready loop on etcd/raft 3.4');
else {
  beforeAll(async () => {
    if (!LACKS_ETCD)
      built = await editedLoop(EDITS, ADDED, { 'orders.go': 'test/etcd/testing/orders.go' });
  });

  etcdTest.each(ALLOWED)('a loop may use this order: %s', (_, order) => {
    expect(firstFailure(peerWith(order), sized(3)).failure?.violation).toBeUndefined();
  });

  etcdTest('a server passes if it crashes between its first entry and its first term', () => {
    const script = (isUnrepaired) => () => {
      const cluster = new Cluster(peerWith(ALLOWED[0][1], isUnrepaired));
      cluster.hold(({ to }) => to === 3);
      cluster.elect(1);
      cluster.stall(3);
      cluster.deliver(cluster.messages().find(({ to, kind }) => to === 3 && kind === 'MsgApp'));
      cluster.crash(3, { writes: 1, torn: null });
      cluster.restart(3);
      // The pre-vote of the first election is still on its way.
      cluster.deliver(cluster.messages().find(({ to, kind }) => to === 3 && kind === 'MsgPreVote'));
      cluster.settle();
    };
    expect(script(true)).toThrow(/term should be set/);
    expect(script(false)).not.toThrow();
  });

  etcdTest.each(WRONG)('the order "%s" violates %s', (order, property) => {
    expect(foundFailure(order, 100, peerWith(order)).violation.property).toBe(property);
  });
}
