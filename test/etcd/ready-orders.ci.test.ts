// @isolated: it waits for Go.
/** The glue of examples/etcd-node, with the steps of a Ready in other orders; see testing/orders.go. */
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { drawSeed } from '../../host/class/testing.ts';
import { goroutinePeer } from '../../host/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { etcdTest, IS_DEBIAN } from '../go-libraries/tools.ts';
import { firstFailure } from '../hashicorp/first-failure.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { sized } from '../tier.ts';

jest.setTimeout(3_600_000);

const EDITS = [
  [/\/\/ A message may promise.*?Advance\(\)/s, 's.handle(order(), ready)'],
  [/type Server struct \{/, '$&\nsteps'],
  [/if isCommand && s\.applied.*?\}/s, 's.isCommand = isCommand'],
];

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

function buildLoop() {
  const project = temporaryFolder();
  cpSync('examples/etcd-node', project, { recursive: true });
  cpSync('test/etcd/testing/orders.go', join(project, 'orders.go'));
  const [server, application] = ['server.go', '_raftsim.go'].map((name) => join(project, name));
  const edited = EDITS.reduce(
    (text, [old, now]) => {
      expect(text).toMatch(old);
      return text.replace(old, now);
    },
    readFileSync(server, 'utf8'),
  );
  writeFileSync(server, edited);
  appendFileSync(application, 'func order() string { return sim.String("order") }\n');
  const host = {
    ...jest.requireActual('../../host/index.ts'),
    goroutinePeer: (options) => goroutinePeer({ ...options, application }),
  };
  jest.doMock('raft-sim/host', () => host, { virtual: true });
  return jest.requireActual('../../examples/etcd-node/peer.ts').default;
}

let built;

function peerWith(order) {
  built ??= buildLoop();
  return { ...built, options: { ...built.options, order: { default: order } } };
}

const violationOf = (order, seeds) => firstFailure(peerWith(order), seeds).failure?.violation;

// An application needs a Go module.
if (IS_DEBIAN) test.todo('the orders of a Ready loop on etcd/raft 3.4');
else {
  etcdTest.each(ALLOWED)('a loop may use this order: %s', (_, order) => {
    expect(violationOf(order, sized({ check: 5, nightly: 500 }))).toBeUndefined();
  });

  etcdTest.each([
    ['crashes between its first entry and its first term', "that of etcd's server", 521, 3],
    ['compacts while a snapshot arrives', 'apply before the write', 19, 7],
    ['receives a snapshot before it has saved a commit', 'no write unless MustSync', 61, 3],
    ['applies before the library has noted its Ready', 'no write unless MustSync', 40, 5],
  ])('a server passes if it %s', (_, name, seed, servers) => {
    const { peer, schedule } = drawSeed(
      peerWith(new Map(ALLOWED).get(name)),
      seed,
      'adaptive-5',
      servers,
    );
    expect(runSchedule(peer, schedule).violation).toBeNull();
  });

  etcdTest.each(WRONG)('the order "%s" violates %s', (order, property) => {
    expect(violationOf(order, 100)?.property).toBe(property);
  });
}
