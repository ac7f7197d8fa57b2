// @isolated: it starts processes.
/** etcd/raft 3.4.23 under the simulator: its bugs, the absence of other alarms, and conformance. */
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, jest } from '@jest/globals';
import { replay } from '../../campaign/failures/replay.ts';
import type { Peer } from '../../contract/index.ts';
import { etcdPeer } from '../../host/index.ts';
import { readForAnyPeer } from '../../project/files/read-schedule.ts';
import { withClients } from '../../scenarios/subject.ts';
import { Cluster } from '../../testkit/cluster/index.ts';
import { conformanceCases } from '../../testkit/conformance/index.ts';
import { runProgramAlone } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { sized } from '../tier.ts';
import { etcdTest, goPackage, nightlyEtcdTest } from './tools.ts';

jest.setTimeout(3_600_000);

const BUGS = resolve('examples/etcd/bugs');
const directory = temporaryFolder();
const etcd = (): Peer => etcdPeer({ directory });

/** Each file of examples/etcd/bugs, the most decisions that it may have, and its violation. */
const FINDINGS: readonly (readonly [name: string, decisions: number, message: RegExp])[] = [
  ['auto-leave-twice', 11, /changed the configuration at \d+ while the one at \d+ was not/],
  ['campaign-during-snapshot', 30, /panicked: unexpected error getting unapplied .*raft\.go:922/],
  ['campaign-with-pending-change', 45, /was elected in term \d+, although it has no vote/],
  ['outgoing-voter-ignores-snapshot', 30, /not committed .* n3 follower t1 no vote last 0\/0/],
  ['removed-node-disrupts', 252, /no leader .* n5 follower t42 vote n5 last 1/],
  ['repeated-read-index', 30, /answered read .* but clients had seen/],
  ['repeated-read-index-history', 30, /No order of these operations explains their answers/],
  ['silent-node-with-newer-term', 55, /not committed .* n1 leader t1 .* n3 follower t2/],
  ['snapshot-overtakes-change', 31, /panicked: can't leave a non-joint config/],
];

etcdTest('every file in examples/etcd/bugs shows its bug', () => {
  expect(new Set(readdirSync(BUGS))).toEqual(new Set(FINDINGS.map(([name]) => `${name}.json`)));
  const peer = withClients(etcd());
  for (const [name, most, message] of FINDINGS) {
    const { schedule } = readForAnyPeer(join(BUGS, `${name}.json`)).file;
    const { violation, inapplicable } = replay(peer, schedule, name).result;
    expect([name, violation?.message, inapplicable]).toEqual([
      name,
      expect.stringMatching(message),
      [],
    ]);
    expect(schedule.decisions!.length).toBeLessThanOrEqual(most);
  }
});

etcdTest('a campaign raises no other alarm', async () => {
  const { HOME, GOPATH } = process.env;
  const file = join(directory, 'peer.ts');
  const options = JSON.stringify({ directory, env: { HOME, GOPATH } });
  writeFileSync(
    file,
    `import { etcdPeer } from 'raft-sim/host';\nexport default etcdPeer(${options});`,
  );
  const seeds = `1..${sized({ check: 60, nightly: 5_000 })}`;
  const args = ['fuzz', '--peer', file, '--seeds', seeds, '--known', BUGS];
  const { code, out, err } = await runProgramAlone(args, { cwd: directory });
  expect(out + err).toContain('Verdict    PASS');
  expect(code).toBe(0);
});

/** docs/etcd.md explains these. */
const DEVIATIONS = {
  'a follower that answers gets each entry once': 'an empty MsgApp announces each commit index',
  'no more messages are sent ahead than the configuration allows': 'an empty MsgApp is not limited',
};

etcdTest('the conformance facts hold, apart from the deviations', () => {
  // With `sendFailed` the facts would use connections, on which some cannot be staged.
  const peer: Peer = { ...etcd(), inputs: ['read', 'reconfigure', 'transfer'] };
  const facts = conformanceCases(peer, { deviations: DEVIATIONS }).filter(
    ({ tier }) => tier === 'facts',
  );
  for (const { check } of facts) check();
  expect(facts.filter(({ expected }) => expected === 'missing')).toHaveLength(1);
});

etcdTest('`config` reaches raft.Config, and an unknown field is named', () => {
  const cluster = new Cluster(etcdPeer({ directory, config: { MaxUncommittedEntriesSize: 1 } }));
  cluster.timeout(1);
  cluster.settle();
  cluster.propose(1, 'first');
  cluster.propose(1, 'dropped');
  cluster.settle();
  expect(cluster.view(1).log.lastIndex).toBe(2);
  expect(() => etcdPeer({ directory, config: { Typo: 1 } })).toThrow('unknown field "Typo"');
});

etcdTest('a module without the library is an error, although GOPATH has it', () => {
  const module = temporaryFolder();
  writeFileSync(join(module, 'go.mod'), 'module example.com/empty\n\ngo 1.18\n');
  expect(() => etcdPeer({ directory: module })).toThrow(/etcd\/raft is not in the Go module in/);
});

nightlyEtcdTest('the fork that a module selects is the one that runs', () => {
  const root = temporaryFolder();
  const sources = {
    'go.etcd.io/etcd': ['v0.0.0', 'raft'],
    'github.com/gogo/protobuf': ['v1.3.2', 'proto', 'gogoproto', 'protoc-gen-gogo/descriptor'],
    'github.com/golang/protobuf': ['v1.3.5', 'proto'],
  };
  let manifest = 'module example.com/app\n\ngo 1.18\n';
  for (const [path, [version, ...packages]] of Object.entries(sources)) {
    for (const name of packages) {
      const options = { recursive: true, dereference: true };
      cpSync(goPackage(`${path}/${name}`), join(root, path, name), options);
    }
    writeFileSync(join(root, path, 'go.mod'), `module ${path}\n`);
    manifest += `require ${path} ${version}\nreplace ${path} => ../${path}\n`;
  }
  // In this fork a server votes for every candidate.
  const file = join(root, 'go.etcd.io/etcd/raft/raft.go');
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace('canVote := r.Vote', 'canVote := true || r.Vote'),
  );
  const app = join(root, 'app');
  mkdirSync(app);
  writeFileSync(join(app, 'go.mod'), manifest);
  const cluster = new Cluster(etcdPeer({ directory: app, features: { preVote: false } }));
  cluster.timeout(1);
  cluster.timeout(2);
  expect(() => cluster.settle()).toThrow(/voted for n\d in term 1 after|Vote Once/);
  expect(readFileSync(join(app, 'go.mod'), 'utf8')).toBe(manifest);
});
